package consume

import (
	"math"

	"regent.local/regent/api/internal/codec"
)

// noDelay tells the stored function that an item does not set a delay.
const noDelay = -1

// statusUnstarted is the stored functions' status for a retry that does not count as a delivery.
const statusUnstarted = "unstarted"

// ackFields adds the members that acks in a transaction do not have.
type ackFields struct {
	codec.AckFields
	retryAfter, defaultRetryAfter codec.OptionalInteger
	offset                        codec.OptionalInteger
	unstarted, unstartedSeen      bool
}

// Scan reads the named member.
func (f *ackFields) Scan(s *codec.Scanner, name string) error {
	switch name {
	case "retryAfterMs":
		return scanDelay(s, name, &f.retryAfter)
	case "defaultRetryAfterMs":
		return scanDelay(s, name, &f.defaultRetryAfter)
	case "offset":
		err := f.offset.Scan(s, name)
		if err == nil && f.offset.N < 0 {
			return s.Bad("must not be negative")
		}
		return err
	case "unstarted":
		return f.scanUnstarted(s, name)
	}
	return f.AckFields.Scan(s, name)
}

func (f *ackFields) scanUnstarted(s *codec.Scanner, name string) error {
	if err := s.Once(&f.unstartedSeen, name); err != nil {
		return err
	}
	text, err := s.Raw()
	if f.unstarted = text == "true"; err == nil && !f.unstarted && text != "false" && text != "null" {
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

// appendDelay sets the delay of item i. The array stays nil until an item has a delay, so that
// ordinary acks do not send it.
func appendDelay(delays []int32, i int, delay int32) []int32 {
	if delays == nil && delay == noDelay {
		return nil
	}
	for len(delays) < i {
		delays = append(delays, noDelay)
	}
	return append(delays, delay)
}
