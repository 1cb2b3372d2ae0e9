package transact

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/klauspost/compress/zstd"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/input"
)

// TimerLimits limits the timer operations of a request.
type TimerLimits struct {
	MaxOperations   int
	MaxPayloadBytes int           // of one payload, after decoding and decompression
	MaxTotalBytes   int64         // of all payloads, which compression could otherwise multiply
	Horizon         time.Duration // longest delay
}

// Timers is a validated list of timer operations.
type Timers struct {
	Unknown []string // member names that were ignored

	list       string // name of the array in the request, for errors
	operations []timerOperation
}

// timerOperation is an element of the argument of log_apply_timers_v1.
type timerOperation struct {
	Queue         string     `json:"queue"`
	Key           string     `json:"timer_key"`
	TransactionID *string    `json:"transaction_id"`
	Cancel        bool       `json:"cancel"`
	Partition     string     `json:"partition"`
	Payload       string     `json:"payload"`
	Headers       *string    `json:"headers"`
	DelayMs       float64    `json:"delay_ms"`
	DeliverAt     *time.Time `json:"deliver_at"` // replaces DelayMs
	Encrypted     bool       `json:"encrypted"`
	Sealed        bool       `json:"sealed"`
	Group         int        `json:"grp"` // names the operation in an encryption error
}

// TimerMembers are the member names of a timer operation.
var TimerMembers = codec.MemberNames(wire.TimerOperation{})

// reservedTimerMembers are rejected, because ignoring one would give the timer another time or identity than the caller
// expects.
var reservedTimerMembers = []string{
	"delaySeconds", "messageId", "producerSub", "tenant", "tenantId", "attempts", "claimToken", "claimedUntil",
}

// BadTimer returns the 400 error of the timer routes for an invalid field.
func BadTimer(field, reason string) *wire.Error {
	return timerError(http.StatusBadRequest, "timers_bad_request", field, reason)
}

func timerError(status int, code, field, reason string) *wire.Error {
	e := wire.CodedError(status, code, "", field+" "+reason)
	e.Invalid = field
	return e
}

// CheckTimerName returns an error if a name is empty or fails check.
func CheckTimerName(field, name string, check func(string) string) error {
	if name == "" {
		return BadTimer(field, "must not be empty")
	}
	if reason := check(name); reason != "" {
		return BadTimer(field, reason)
	}
	return nil
}

// CancelTimer returns the operation that cancels one timer.
func CancelTimer(queue, key string, transactionID *string) *Timers {
	return &Timers{operations: []timerOperation{{Queue: queue, Key: key, TransactionID: transactionID, Cancel: true}}}
}

// ParseTimers parses an array of operations, or an object that has one as its member operations.
func (c *Committer) ParseTimers(body []byte) (*Timers, error) {
	request := struct{ Operations jsontext.Value }{body}
	if request.Operations.Kind() == '{' {
		request.Operations = nil
		if codec.Unmarshal(body, &request) != nil {
			return nil, BadTimer("body", "must be valid JSON without repeated member names")
		}
	}
	return parseTimers("operations", request.Operations, c.cfg.Timers)
}

func parseTimers(list string, array jsontext.Value, limits TimerLimits) (*Timers, error) {
	if codec.CheckLengths(array, 0) != nil {
		return nil, timerError(http.StatusRequestEntityTooLarge, "payload_too_large", list,
			fmt.Sprintf("has an object of more than %d members", codec.MaxMembers))
	}
	decoder := jsontext.NewDecoder(bytes.NewBuffer(array))
	if token, _ := decoder.ReadToken(); token.Kind() != '[' || !array.IsValid() {
		return nil, BadTimer(list, "must be a valid JSON array without repeated member names")
	}
	t, seen, total := &Timers{list: list}, map[[2]string]bool{}, int64(0)
	for i := 0; decoder.PeekKind() != ']'; i++ {
		if i == limits.MaxOperations {
			return nil, BadTimer(list, fmt.Sprintf("has more than %d elements; split the request", i))
		}
		sent, err := t.decodeOperation(decoder, t.where(i))
		if err != nil {
			return nil, err
		}
		op, err := checkTimerOperation(sent, t.where(i), limits.MaxPayloadBytes)
		if err != nil {
			return nil, err
		}
		if seen[[2]string{op.Queue, op.Key}] {
			return nil, BadTimer(t.where(i)+".timerKey", "names the same timer as an earlier operation")
		}
		if total += int64(len(op.Payload)); total > limits.MaxTotalBytes {
			return nil, payloadTooLarge(list, limits.MaxTotalBytes)
		}
		seen[[2]string{op.Queue, op.Key}] = true
		t.operations = append(t.operations, op)
	}
	return t, t.checkHorizon(limits.Horizon)
}

func (t *Timers) where(i int) string { return fmt.Sprintf("%s[%d]", t.list, i) }

// decodeOperation reads the next element, rejects its reserved members and records its unknown ones.
func (t *Timers) decodeOperation(decoder *jsontext.Decoder, where string) (sent wire.TimerOperation, err error) {
	var members map[string]jsontext.Value
	raw, err := decoder.ReadValue()
	if err != nil || jsonv2.Unmarshal(raw, &members) != nil {
		return sent, BadTimer(where, "must be an object")
	}
	for _, name := range slices.Sorted(maps.Keys(members)) {
		if _, reserved := input.Match(name, reservedTimerMembers...); reserved || strings.HasPrefix(name, "_") {
			return sent, BadTimer(where+"."+wire.Clip(name, 64), "cannot be set; the members are "+strings.Join(TimerMembers, ", "))
		}
		switch member, known := input.Member(name, TimerMembers...); {
		case !known && input.IsLookalike(name, TimerMembers...):
			return sent, BadTimer(where+"."+wire.Clip(name, 64), "is misspelled; the members are "+strings.Join(TimerMembers, ", "))
		case !known:
			t.Unknown = append(t.Unknown, name)
		case member == "headers" && !codec.AreStrings(members[name]):
			return sent, BadTimer(where+".headers", codec.NotStrings)
		}
	}
	var mismatch *jsonv2.SemanticError
	switch err := jsonv2.Unmarshal(raw, &sent, jsonv2.MatchCaseInsensitiveNames(true)); {
	case errors.As(err, &mismatch):
		want := map[string]string{"float64": "a number", "bool": "a boolean", "string": "a string"}[mismatch.GoType.Name()]
		return sent, BadTimer(where+"."+wire.Clip(mismatch.JSONPointer.LastToken(), 64), "must be "+want)
	case err != nil:
		return sent, BadTimer(where, "repeats a member")
	}
	return sent, nil
}

func checkTimerOperation(sent wire.TimerOperation, where string, maxBytes int) (op timerOperation, err error) {
	op = timerOperation{Queue: sent.Queue, Key: sent.TimerKey, TransactionID: sent.Txn, Cancel: sent.Op == "cancel", Partition: "Default"}
	if !op.Cancel && sent.Op != "schedule" && sent.Op != "reschedule" {
		return op, BadTimer(where+".op", "must be schedule, reschedule or cancel")
	}
	for _, f := range []struct {
		name  string
		value *string
		check func(string) string
	}{
		{".queue", &sent.Queue, codec.CheckName}, {".timerKey", &sent.TimerKey, codec.CheckKey},
		{".partition", sent.Partition, codec.CheckName}, {".txn", sent.Txn, codec.CheckID},
		{".messageKey", sent.MessageKey, codec.CheckKey},
	} {
		if f.value != nil && err == nil {
			err = CheckTimerName(where+f.name, *f.value, f.check)
		}
	}
	switch {
	case err != nil || op.Cancel:
		return op, err
	case sent.DelayMs == nil && sent.DeliverAt == nil:
		return op, BadTimer(where+".delayMs", "is required, or else deliverAt")
	case sent.DelayMs != nil && sent.DeliverAt != nil:
		return op, BadTimer(where+".deliverAt", "cannot be combined with delayMs")
	case sent.Payload == nil:
		return op, BadTimer(where+".payload", "is required")
	case sent.Partition != nil:
		op.Partition = *sent.Partition
	}
	var invalid string
	headers := *cmp.Or(sent.Headers, new(wire.Headers))
	if op.Headers, invalid = codec.EncodeHeaders(wire.WithMessageKey(headers, sent.MessageKey)); invalid != "" {
		return op, BadTimer(where+".headers", invalid)
	}
	if sent.DelayMs != nil {
		op.DelayMs = *sent.DelayMs
	} else if op.DeliverAt, err = parseDeliverAt(where+".deliverAt", *sent.DeliverAt); err != nil {
		return op, err
	}
	op.Encrypted = sent.Encrypted
	op.Payload, err = decodeTimerPayload(where+".payload", *sent.Payload, sent.PayloadZstd, maxBytes)
	return op, err
}

// parseDeliverAt accepts the range of times that the database does.
func parseDeliverAt(field, text string) (*time.Time, error) {
	at, err := time.Parse(time.RFC3339, text)
	if at = at.UTC(); err != nil || at.Year() < 1970 || at.Year() > 2199 {
		return nil, BadTimer(field, "must be an RFC 3339 time with a zone, in the years 1970 to 2199")
	}
	return &at, nil
}

// decodeTimerPayload returns the JSON text of a payload. It is validated now, when the caller can still be told.
func decodeTimerPayload(field, encoded string, compressed bool, maxBytes int) (string, error) {
	payload, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil {
		return "", BadTimer(field, "must be padded standard base64")
	}
	if compressed {
		if payload, err = decompress(payload, maxBytes+1); err != nil {
			return "", BadTimer(field, "is not valid Zstandard data with a window of at most 8 MiB")
		}
	}
	if len(payload) > maxBytes {
		return "", payloadTooLarge(field, int64(maxBytes))
	}
	if !jsontext.Value(payload).IsValid(jsontext.AllowDuplicateNames(true)) {
		return "", BadTimer(field, "must be the base64 of JSON text")
	}
	// A pop response has three levels around the payload, and clients must be able to parse it.
	if !jsontext.Value(slices.Concat([]byte("[[["), payload, []byte("]]]"))).IsValid(jsontext.AllowDuplicateNames(true)) {
		return "", BadTimer(field, "is nested too deeply")
	}
	return string(bytes.TrimSpace(payload)), nil
}

// decompress returns at most limit bytes of Zstandard data.
func decompress(data []byte, limit int) ([]byte, error) {
	reader, err := zstd.NewReader(bytes.NewReader(data), zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(8<<20))
	if err != nil {
		return nil, err
	}
	defer reader.Close()
	return io.ReadAll(io.LimitReader(reader, int64(limit)))
}

func payloadTooLarge(field string, limit int64) error {
	return timerError(http.StatusRequestEntityTooLarge, "payload_too_large", field, fmt.Sprintf("is larger than %d bytes after decoding", limit))
}

// checkHorizon rejects a timer that is due later than horizon from now, unless that is 0.
func (t *Timers) checkHorizon(horizon time.Duration) error {
	for i, op := range t.operations {
		switch {
		case horizon <= 0:
		case op.DelayMs > float64(horizon.Milliseconds()):
			return timerError(http.StatusForbidden, "timer_horizon_exceeded", t.where(i)+".delayMs",
				fmt.Sprintf("must be at most %d", horizon.Milliseconds()))
		case op.DeliverAt != nil && time.Until(*op.DeliverAt) > horizon:
			return timerError(http.StatusForbidden, "timer_horizon_exceeded", t.where(i)+".deliverAt",
				fmt.Sprintf("must be at most %d ms from now", horizon.Milliseconds()))
		}
	}
	return nil
}

// Counts returns the number of operations that schedule a timer and that cancel one.
func (t *Timers) Counts() (schedules, cancels int) {
	for _, op := range t.operations {
		if op.Cancel {
			cancels++
		}
	}
	return len(t.operations) - cancels, cancels
}
