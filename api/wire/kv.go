package wire

import (
	"encoding/json"
	"time"
)

// KVRequest is the body of POST /api/v1/kv. A bare array of operations is also accepted.
type KVRequest struct {
	Operations []KVOperation `json:"operations" doc:"Executed in one transaction. A key may be written only once."`
}

// KVOperation is one read or write of the key-value store.
type KVOperation struct {
	Op         string          `json:"op" enum:"get,getMany,getPrefix,put,putIfAbsent,delete,incr"`
	Namespace  string          `json:"ns" doc:"Namespace: 1 to 64 lower-case letters, digits, dots, underscores or hyphens."`
	Key        string          `json:"key,omitempty" doc:"Required, except for getMany and getPrefix."`
	Value      json.RawMessage `json:"value,omitempty" doc:"put, putIfAbsent: any JSON value."`
	TTLSeconds *int64          `json:"ttlSeconds,omitempty" doc:"put, putIfAbsent, incr: time to live. Give either this or forever."`
	Forever    bool            `json:"forever,omitempty" doc:"The key never expires."`
	KeepExpiry bool            `json:"keepExpiry,omitempty" doc:"put with expect: the key expires when the expected version would have. Instead of ttlSeconds or forever."`
	Expect     *int64          `json:"expect,omitempty" doc:"put, delete: the version that the key must have, or 0 if it must be absent."`
	Required   bool            `json:"required,omitempty" doc:"Roll back the whole call if this write is not applied."`
	Delta      *float64        `json:"delta,omitempty" doc:"incr: the number to add."`
	Min        *float64        `json:"min,omitempty" doc:"incr: the smallest allowed result."`
	Max        *float64        `json:"max,omitempty" doc:"incr: the largest allowed result."`
	Keys       []string        `json:"keys,omitempty" doc:"getMany: the keys to read."`
	Prefix     string          `json:"prefix,omitempty" doc:"getPrefix: a literal, non-empty prefix."`
	After      string          `json:"after,omitempty" doc:"getPrefix: nextAfter of the previous page."`
	Limit      int             `json:"limit,omitempty" doc:"getPrefix: keys per page; 100 by default, at most 1000."`
	KeysOnly   bool            `json:"keysOnly,omitempty" doc:"getPrefix: omit the values."`
}

// KVPutRequest is the body of a PUT of one key.
type KVPutRequest struct {
	Value      json.RawMessage `json:"value" doc:"Any JSON value."`
	TTLSeconds *int64          `json:"ttlSeconds,omitempty" doc:"Time to live. Give either this or forever."`
	Forever    bool            `json:"forever,omitempty" doc:"The key never expires."`
	Expect     *int64          `json:"expect,omitempty" doc:"The version that the key must have, or 0 if it must be absent."`
}

// KVDeleteRequest is the optional body of a DELETE of one key.
type KVDeleteRequest struct {
	Expect *int64 `json:"expect,omitempty" doc:"The version that the key must have."`
}

// KVResponse has either results, or the other members if a required operation was not applied.
type KVResponse struct {
	Results     []KVResult      `json:"results,omitempty" doc:"One per operation, in request order."`
	OK          *bool           `json:"ok,omitempty" doc:"Present and false if a required operation was not applied. Nothing was written."`
	Reason      string          `json:"reason,omitempty" doc:"kv_precondition."`
	FailedIndex *int            `json:"failedIndex,omitempty" doc:"Index of that operation."`
	KVReason    string          `json:"kvReason,omitempty" doc:"Why it was not applied."`
	Version     *int64          `json:"version,omitempty" doc:"Current version of its key; 0 if absent."`
	Value       json.RawMessage `json:"value,omitempty" doc:"Current value of its key."`
}

// KVPrecondition reports the required operation that rolled back a call.
type KVPrecondition struct {
	OK          bool            `json:"ok"`
	Reason      string          `json:"reason"`
	FailedIndex int             `json:"failedIndex"`
	KVReason    string          `json:"kvReason"`
	Version     int64           `json:"version"`
	Value       json.RawMessage `json:"value"`
}

// KVResult is the result of one operation. Which members it has depends on the operation.
type KVResult struct {
	Index     int             `json:"index" doc:"Position of the operation in the request."`
	Op        string          `json:"op"`
	Key       string          `json:"key,omitempty"`
	Found     *bool           `json:"found,omitempty" doc:"get: whether the key exists."`
	Applied   *bool           `json:"applied,omitempty" doc:"Whether a write took effect."`
	Reason    string          `json:"reason,omitempty" doc:"Why not: exists, absent, version, limit or type."`
	Value     json.RawMessage `json:"value,omitempty" doc:"The current value, or the one that was deleted."`
	Version   *int64          `json:"version,omitempty" doc:"Changes with every write; 0 if absent. Compare only for equality."`
	ExpiresAt *time.Time      `json:"expiresAt,omitempty" nullable:"true" doc:"get: null for never."`
	UpdatedAt *time.Time      `json:"updatedAt,omitempty"`
	Rows      []KVEntry       `json:"rows,omitempty" doc:"getMany, getPrefix: in byte order of keys."`
	Missing   []string        `json:"missing,omitempty" doc:"getMany: the absent keys, in request order."`
	Truncated *bool           `json:"truncated,omitempty" doc:"Whether more rows exist than were returned."`
	NextAfter *string         `json:"nextAfter,omitempty" nullable:"true" doc:"getPrefix: pass as after for the next page."`
}

// KVEntry is a key with its value.
type KVEntry struct {
	Key       string          `json:"key"`
	Value     json.RawMessage `json:"value,omitempty" doc:"Omitted with keysOnly."`
	Version   int64           `json:"version"`
	ExpiresAt *time.Time      `json:"expiresAt" doc:"Null for never."`
	UpdatedAt time.Time       `json:"updatedAt"`
	Expired   bool            `json:"expired,omitempty" doc:"Whether the key has expired and awaits deletion."`
}

// KVListRequest selects a page of keys.
type KVListRequest struct {
	Namespace      string `json:"namespace"`
	Prefix         string `json:"prefix,omitempty" doc:"A literal prefix."`
	After          string `json:"after,omitempty" doc:"nextAfter of the previous page."`
	Limit          *int32 `json:"limit,omitempty" doc:"Keys per page; 100 by default, at most 1000."`
	KeysOnly       bool   `json:"keysOnly,omitempty" doc:"Omit the values."`
	IncludeExpired bool   `json:"includeExpired,omitempty" doc:"Include expired keys that have not been deleted yet."`
}

// KVPage is a page of keys in byte order.
type KVPage struct {
	Rows      []KVEntry `json:"rows"`
	Truncated bool      `json:"truncated" doc:"Whether there is another page."`
	NextAfter *string   `json:"nextAfter" doc:"Pass as after for the next page."`
	Bytes     int64     `json:"bytes" doc:"Size of the returned values."`
}

// KVNamespaceList lists the key-value namespaces of a tenant.
type KVNamespaceList struct {
	Namespaces []KVNamespace `json:"namespaces"`
}

// KVNamespace is a namespace that has keys.
type KVNamespace struct {
	Namespace string `json:"namespace"`
	Keys      int64  `json:"keys" doc:"Includes expired keys that have not been deleted yet."`
}

// KVSwitchRequest changes the switches that it names.
type KVSwitchRequest struct {
	KV             *bool `json:"kv,omitempty" doc:"Allow key-value reads and writes."`
	TimersSchedule *bool `json:"timersSchedule,omitempty" doc:"Allow scheduling timers."`
	TimersFire     *bool `json:"timersFire,omitempty" doc:"Fire timers that are due."`
}

// KVSwitches shows the switches and this server's copy of the quotas.
type KVSwitches struct {
	KVEnabled             bool  `json:"kvEnabled"`
	TimersScheduleEnabled bool  `json:"timersScheduleEnabled"`
	TimersFireEnabled     bool  `json:"timersFireEnabled"`
	QuotaTenants          int   `json:"quotaTenants" doc:"Tenants that have a quota or measured usage."`
	QuotaAgeMs            int64 `json:"quotaAgeMs" doc:"Time since this server read them."`
	QuotaHot              bool  `json:"quotaHot" doc:"Whether any tenant is close to a limit."`
}
