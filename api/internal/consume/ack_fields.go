package consume

import (
	"cmp"
	"math"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
)

// noDelay tells the stored function that an item does not set a delay.
const noDelay = -1

// The stored functions' statuses for a retry that does not count as a delivery.
const (
	statusUnstarted = "unstarted"
	statusSplit     = "split"
)

func checkAck(at codec.Position, sent *wire.AckItem) error {
	const delayRange = "must be from 0 to 2147483647"
	switch {
	case isNegative(sent.RetryAfterMs):
		return at.Bad("retryAfterMs", delayRange)
	case isNegative(sent.RetryAfterSeconds):
		return at.Bad("retryAfterSeconds", delayRange)
	case isNegative(sent.DefaultRetryAfterMs):
		return at.Bad("defaultRetryAfterMs", delayRange)
	case isNegative(sent.Offset):
		return at.Bad("offset", "must not be negative")
	}
	return cmp.Or(at.Check("transactionId", &sent.TransactionID, codec.CheckID), at.Check("leaseId", sent.LeaseID, codec.CheckID))
}

func isNegative[T int32 | int64](n *T) bool { return n != nil && *n < 0 }

// statusOf returns the status as the stored functions name it.
func statusOf(sent *wire.AckItem) string {
	switch status := codec.OptionalAckStatus(sent.Status); {
	case status == "retry" && sent.Split != nil && *sent.Split:
		return statusSplit
	case status == "retry" && sent.Unstarted != nil && *sent.Unstarted:
		return statusUnstarted
	default:
		return status
	}
}

func delayOf(delay *int32) int32 { return codec.Clamp(delay, noDelay, 0, math.MaxInt32) }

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
