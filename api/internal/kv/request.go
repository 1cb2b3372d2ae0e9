package kv

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"fmt"
	"slices"
	"unicode/utf8"

	"regent.local/regent/api/internal/quota"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/input"
)

// The limits of the operations in a transaction, which hold their locks while it pushes and acks.
const (
	transactionOps  = 64
	transactionKeys = 256
)

// Batch is the operations of one request. The stored functions validate them.
type Batch struct {
	Operations json.RawMessage // a JSON array
	Limits     json.RawMessage // the p_limits argument of the stored functions
	Cost       quota.Call

	kinds []string // the op member of each operation
	wrote bool     // its last execution changed a key
}

// Len returns the number of operations. A nil Batch has none.
func (b *Batch) Len() int {
	if b == nil {
		return 0
	}
	return len(b.kinds)
}

func (c Config) limits(keys int, transaction bool) json.RawMessage {
	return fmt.Appendf(nil, `{"valueBytes":%d,"keyBytes":%d,"keys":%d,"readBytes":%d,"page":%d,"transaction":%t}`,
		c.MaxValueBytes, c.MaxKeyBytes, keys, c.MaxReadBytes, c.PrefixLimit, transaction)
}

// Decode reads an array of operations, or an object whose member operations is one.
func (s *Store) Decode(body []byte) (*Batch, error) {
	var request struct {
		Operations jsontext.Value `json:"operations"`
	}
	var into any = &request
	if jsontext.Value(body).Kind() != '{' {
		into = &request.Operations
	}
	if err := Unmarshal(body, into); err != nil {
		return nil, err
	}
	b := &Batch{Operations: json.RawMessage(request.Operations), Limits: s.limits}
	return b, b.read(s.cfg, "operations", s.cfg.MaxOps)
}

// DecodeRider reads the kv member of a transaction.
func (s *Store) DecodeRider(operations []byte) (*Batch, error) {
	b := &Batch{Operations: operations, Limits: s.transactionLimits, Cost: quota.Call{InTransaction: true}}
	return b, b.read(s.cfg, "kv", min(s.cfg.MaxOps, transactionOps))
}

// DecodeOne builds an operation from a path and an optional body that has its other members.
func (s *Store) DecodeOne(op, namespace, key string, body []byte) (*Batch, error) {
	var members map[string]jsontext.Value
	if len(bytes.TrimSpace(body)) > 0 {
		if err := Unmarshal(body, &members); err != nil {
			return nil, err
		}
	}
	complete := map[string]any{"op": op, "ns": namespace, "key": key}
	for name, value := range members {
		if _, inPath := input.Match(name, "op", "ns", "namespace", "key"); inPath {
			return nil, BadRequest("kv_field_in_path", wire.Clip(name, 64)+" is taken from the method and path and must not be in the body")
		}
		complete[name] = value
	}
	if !utf8.ValidString(key) {
		return nil, BadRequest("kv_bad_key", "key is not valid UTF-8")
	}
	operations, err := jsonv2.Marshal([]any{complete}, jsontext.AllowInvalidUTF8(true))
	if err != nil {
		return nil, BadRequest("kv_bad_body", "the body is nested too deeply")
	}
	return s.Decode(operations)
}

// read checks the number of operations and their members, and computes their cost. field names the array in errors.
func (b *Batch) read(cfg Config, field string, maxOps int) (err error) {
	decoder := jsontext.NewDecoder(bytes.NewBuffer(b.Operations))
	if start, err := decoder.ReadToken(); err != nil || start.Kind() != '[' {
		return BadRequest("kv_bad_body", field+" must be an array")
	}
	var operations []operation
	changed := false
	for decoder.PeekKind() != ']' {
		if b.Len() == maxOps {
			return BadRequest("kv_too_many_ops", fmt.Sprintf("%s may have at most %d elements", field, maxOps))
		}
		where := fmt.Sprintf("%s[%d]", field, b.Len())
		if err := cfg.checkSize(bytes.TrimLeft(b.Operations[decoder.InputOffset():], ", \t\r\n"), where); err != nil {
			return err
		}
		var op operation
		if err := jsonv2.UnmarshalDecode(decoder, &op); err != nil {
			return BadRequest("kv_bad_body", where+" must be an object without repeated member names")
		}
		renamed, err := checkMembers(op, where)
		if err != nil {
			return err
		}
		operations, changed = append(operations, op), changed || renamed
		b.add(op)
	}
	if changed {
		b.Operations, err = jsonv2.Marshal(operations)
	}
	return err
}

// add records the kind and the cost of an operation.
func (b *Batch) add(op operation) {
	var kind string
	_ = jsonv2.Unmarshal(op["op"], &kind) // the stored functions reject an invalid one
	b.kinds = append(b.kinds, kind)
	switch kind {
	case "put", "putIfAbsent", "incr":
		b.Cost.KVWrite = true
		b.Cost.Rows++
		b.Cost.Bytes += int64(len(op["value"]) + len(op["delta"]))
	case "delete":
		b.Cost.KVWrite = true
	default:
		b.Cost.KVRead = true
	}
}

// record notes whether results show a changed key. A delete that only finds its key absent reports version 0.
func (b *Batch) record(results []byte) {
	type outcome struct {
		Applied bool  `json:"applied"`
		Version int64 `json:"version"`
	}
	var outcomes []outcome
	b.wrote = b.Cost.KVWrite && jsonv2.Unmarshal(results, &outcomes) == nil &&
		slices.ContainsFunc(outcomes, func(o outcome) bool { return o.Applied && o.Version > 0 })
}
