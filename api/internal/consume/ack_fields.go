package consume

import (
	"math"

	"regent.local/regent/api/internal/codec"
)

// noDelay tells the stored function that an item does not set a delay.
const noDelay = -1

// The stored functions' statuses for a retry that does not count as a delivery.
const (
	statusUnstarted = "unstarted"
	statusSplit     = "split"
)

// ackFields adds the members that acks in a transaction do not have.
type ackFields struct {
	codec.AckFields
	retryAfter, defaultRetryAfter codec.OptionalInteger
	retryAfterSeconds             codec.OptionalInteger
	offset                        codec.OptionalInteger
	unstarted, split              flag
	stack                         codec.OptionalText
	output                        *ackOutput
}

// Scan reads the named member.
func (f *ackFields) Scan(s *codec.Scanner, name string) error {
	switch name {
	case "retryAfterMs":
		return scanDelay(s, name, &f.retryAfter)
	case "retryAfterSeconds":
		return scanDelay(s, name, &f.retryAfterSeconds)
	case "defaultRetryAfterMs":
		return scanDelay(s, name, &f.defaultRetryAfter)
	case "offset":
		err := f.offset.Scan(s, name)
		if err == nil && f.offset.N < 0 {
			return s.Bad("must not be negative")
		}
		return err
	case "unstarted":
		return f.unstarted.scan(s, name)
	case "split":
		return f.split.scan(s, name)
	case "stack":
		return f.stack.Scan(s, name, codec.AnyText)
	}
	return f.AckFields.Scan(s, name)
}

// status returns the status as the stored functions name it.
func (f *ackFields) status() string {
	switch status := f.Status(); {
	case status == "retry" && f.split.set:
		return statusSplit
	case status == "retry" && f.unstarted.set:
		return statusUnstarted
	default:
		return status
	}
}

// flag is a boolean member that is false if it is absent or null.
type flag struct{ set, seen bool }

func (f *flag) scan(s *codec.Scanner, name string) error {
	if err := s.Once(&f.seen, name); err != nil {
		return err
	}
	text, err := s.Raw()
	if f.set = text == "true"; err == nil && !f.set && text != "false" && text != "null" {
		return s.Bad("must be true or false")
	}
	return err
}

func scanDelay(s *codec.Scanner, name string, delay *codec.OptionalInteger) error {
	err := delay.Scan(s, name)
	if err == nil && (delay.N < 0 || delay.N > math.MaxInt32) {
		return s.Bad("must be from 0 to 2147483647")
	}
	return err
}

func delayOf(delay codec.OptionalInteger) int32 { return int32(delay.Clamp(noDelay, 0, math.MaxInt32)) }

// appendRare sets the value of item i. The array stays nil until an item has a value other than none, so that
// ordinary acks do not send it.
func appendRare[T comparable](values []T, i int, value, none T) []T {
	if values == nil && value == none {
		return nil
	}
	for len(values) < i {
		values = append(values, none)
	}
	return append(values, value)
}
