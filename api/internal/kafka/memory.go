package kafka

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/twmb/franz-go/pkg/kerr"

	"regent.local/regent/api/internal/admission"
	"regent.local/regent/db"
)

const (
	// maxResponseBytes limits every response but those of Produce and Fetch. It allows for the largest group.
	maxResponseBytes = 80 << 20
	// responseCopies is how often the content of a response is in memory: as it was read, as fields and as a frame.
	responseCopies = 3
	// elementBytes is about what a response needs for a topic, partition, group, member or setting, apart from texts.
	elementBytes = 128
	// firstGrant is what a read may return before its size is known. It fits into a connection's allowance, so a small
	// response does not wait for large ones.
	firstGrant = 32 << 10
)

var (
	errResponseTooLarge = refuse(kerr.InvalidRequest, "the response would have more than %d MiB; ask for fewer topics, partitions or groups at a time", maxResponseBytes>>20)
	// errWithheld reports that the database has not sent a result, because it is larger than was granted.
	errWithheld = errors.New("the result is larger than its memory")
)

// memory has a share for each stage of a request. A stage waits for its share and is never refused, so a connection
// whose request waits is not read. A request takes the shares in this order, and so no two wait for each other.
type memory struct {
	frames    *admission.Share // requests as they were read, until they are answered
	decoded   *admission.Share // their fields, until they are answered
	batches   *admission.Share // expanded record batches, until their call has ended
	responses *admission.Share // responses, from before they are read until they are sent
}

func newMemory(budget *admission.Budget) memory {
	return memory{budget.NewShare(), budget.NewShare(), budget.NewShare(), budget.NewShare()}
}

func (c *connection) hold(share *admission.Share) *admission.Hold {
	return share.Hold(c.ctx, &c.allowance)
}

// reserve waits for the memory of a further part of the response.
func (r *request) reserve(bytes int) error {
	if bytes > r.room() {
		return errResponseTooLarge
	}
	return r.response.Reserve(responseCopies * bytes)
}

func (r *request) room() int { return maxResponseBytes - r.response.Bytes()/responseCopies }

// elementsIn counts the elements of all lists in a request. The response usually has one for each, and that can be a
// hundred times as large.
func elementsIn(v reflect.Value) (n int) {
	switch v = reflect.Indirect(v); {
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() { // Fields would allocate, for every element
			n += elementsIn(v.Field(i))
		}
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() != reflect.Uint8:
		for i := range v.Len() {
			n += 1 + elementsIn(v.Index(i))
		}
	}
	return n
}

// readCharged reads a part of the response whose size only the database knows. A result that is larger than its
// reservation is dropped and read again, so that no request holds one while it waits for memory. If even one such
// result for each database connection would be too much, read must return errWithheld in its place.
func readCharged[T any](r *request, size func(T) int, read func(maxBytes int32) (T, error)) (none T, err error) {
	for granted := firstGrant; ; {
		if err := r.reserve(granted); err != nil {
			return none, err
		}
		result, err := read(int32(granted))
		needed := size(result)
		if err == nil && needed <= granted {
			r.response.Refund(responseCopies * (granted - needed))
			return result, nil
		}
		r.response.Refund(responseCopies * granted)
		switch {
		case err == nil:
			granted = needed
		case errors.Is(err, errWithheld):
			granted = max(min(8*granted, r.room()), granted+1) // if there is no more room, reserve refuses it
		default:
			return none, err
		}
	}
}

// readList is readCharged for a query with a row for each element of a list. run is r.read or r.call, and size returns
// the bytes of a row beyond elementBytes. The query may stop at maxRows, which is more than the reservation allows.
func readList[T any](r *request, run func(func(context.Context, db.Querier) error) error, size func(T) int,
	query func(ctx context.Context, q db.Querier, maxRows int32) ([]T, error),
) ([]T, error) {
	return readCharged(r, sumOf(size), func(maxBytes int32) (rows []T, err error) {
		maxRows := maxBytes/elementBytes + 1
		err = run(func(ctx context.Context, q db.Querier) (err error) {
			rows, err = query(ctx, q, maxRows)
			return err
		})
		if len(rows) == int(maxRows) {
			return nil, errWithheld
		}
		return rows, err
	})
}

// callOrWithhold is call for a query that returns no row instead of one that is too large.
func (r *request) callOrWithhold(fn func(context.Context, db.Querier) error) error {
	var withheld error
	err := r.call(func(ctx context.Context, q db.Querier) error {
		err := fn(ctx, q)
		if withheld = nil; errors.Is(err, pgx.ErrNoRows) {
			withheld, err = errWithheld, nil
		}
		return err
	})
	return cmp.Or(err, withheld)
}

// sumOf returns a function that adds up the sizes of a list's elements.
func sumOf[T any](size func(T) int) func([]T) int {
	return func(all []T) (bytes int) {
		for _, element := range all {
			bytes += elementBytes + size(element)
		}
		return bytes
	}
}

// lengths returns the bytes of a list of texts.
func lengths[T string | []byte](all []T) (bytes int) {
	for _, text := range all {
		bytes += len(text)
	}
	return bytes
}

// watchTransfer ends a connection that is slow to send a request or to take a response while others wait for the
// memory of that. Call the result when the transfer has ended.
func (c *connection) watchTransfer(hold *admission.Hold, end func()) (stop func()) {
	var ended atomic.Bool
	var timer atomic.Pointer[time.Timer]
	var check func()
	check = func() {
		switch {
		case ended.Load():
		case hold.Delays():
			c.logRefusal("closed a Kafka connection", errStalled)
			end()
		default:
			timer.Store(time.AfterFunc(c.cfg.StallTimeout, check))
		}
	}
	timer.Store(time.AfterFunc(c.cfg.StallTimeout, check))
	return func() {
		ended.Store(true)
		timer.Load().Stop()
	}
}
