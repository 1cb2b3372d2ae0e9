package httpapi

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/consume"
	"regent.local/regent/api/wire"
)

const (
	// maxScalarBytes limits the strings, numbers and white space of a body that has no list.
	maxScalarBytes = 4 << 20
	// escapeFactor is how much longer than as jsonb a string can be if all of its characters are escaped.
	escapeFactor = 6
)

// A valueLimit is the limit of the only member of a body that can be any JSON value. In a list, all of them share it and maxScalarBytes.
type valueLimit struct {
	member string
	bytes  int
}

// valueLimits returns the limits by the id of their operation. The handlers check them exactly.
func (c Config) valueLimits() map[string]valueLimit {
	return map[string]valueLimit{
		"apply-journal-calls": {"value", maxJournalValue},
		"emit-values":         {"values", maxJournalValue},
		"record-result":       {"value", maxJournalValue},
		"send-to-job":         {"value", maxJournalValue},
		"signal-job":          {"value", maxJournalValue},
		"set-output":          {"output", consume.MaxOutput},
		"set-progress":        {"progress", consume.MaxOutput},
		"set-schedule":        {"payload", c.MaxScheduleBytes},
		"put-kv":              {"value", c.MaxKVValueBytes},
	}
}

// maxBodyBytes returns the size from which a body is refused without being read further, or 0 if only the server's limit
// applies. Decoding a body takes several times its size in memory, so a limit inside it would be checked too late.
func (u *inputRules) maxBodyBytes(op *huma.Operation) int64 {
	switch {
	case slices.Contains(op.Tags, "kv") && u.value.member != "":
		return maxScalarBytes + escapeFactor*int64(u.value.bytes)
	case u.value.member != "":
		return maxScalarBytes + int64(u.value.bytes)
	case op.RequestBody != nil && u.hasOnlyScalars(u.body):
		return maxScalarBytes
	}
	return 0
}

func (u *inputRules) hasOnlyScalars(schema *huma.Schema) bool {
	if schema = u.resolve(schema); schema == nil {
		return false
	}
	for _, member := range schema.Properties {
		if !u.hasOnlyScalars(member) {
			return false
		}
	}
	return len(schema.Properties) > 0 || slices.Contains([]string{huma.TypeString, huma.TypeInteger, huma.TypeNumber, huma.TypeBoolean}, schema.Type)
}

// bodyTooLarge returns the error for a body that has reached maxBodyBytes.
func (u *inputRules) bodyTooLarge(op *huma.Operation) *wire.Error {
	limit := u.value
	if limit.member == "" {
		limit = valueLimit{"body", maxScalarBytes}
	}
	text := fmt.Sprintf("the request is too large; its %s can have at most %d bytes", limit.member, limit.bytes)
	e := wire.NewError(http.StatusRequestEntityTooLarge, "", text)
	if slices.Contains(op.Tags, "kv") && limit.member == "value" {
		e = wire.CodedError(http.StatusRequestEntityTooLarge, "payload_too_large", "kv_value_too_large", text)
	}
	e.Invalid = limit.member
	return e
}
