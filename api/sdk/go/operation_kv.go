package regent

import (
	"context"
	"fmt"
	"iter"
	"net/http"
	"time"
	"unicode/utf8"

	"regent.local/regent/api/sdk/go/rest"
)

// KV is one namespace of the key-value store, with values of type T. It is safe for concurrent use.
type KV[T any] struct {
	client    *Client
	namespace string
}

// NewKV returns the namespace with the given name, which need not exist yet.
func NewKV[T any](c *Client, namespace string) *KV[T] { return &KV[T]{c, namespace} }

// Entry is a key with its value.
type Entry[T any] struct {
	Key   string
	Value T
	// Version changes with every write; see Expect.
	Version int64
	// ExpiresAt is zero if the key never expires.
	ExpiresAt time.Time
}

// WriteResult is the result of a write. If it was not applied, Value and Version are the current ones.
type WriteResult[T any] struct {
	Applied bool
	// Reason is exists, absent, version, limit or type if the write was not applied.
	Reason  string
	Value   T
	Version int64
}

// KVOption sets the expiry or a condition of a write.
type KVOption func(*rest.KVOperation)

// TTL makes a key expire after d, rounded up to seconds. An increment applies it only to a new key.
// By default keys never expire.
func TTL(d time.Duration) KVOption {
	return func(op *rest.KVOperation) { op.TTLSeconds, op.Forever = new(wholeSeconds(d)), nil }
}

// Expect applies a put or delete only if the key has this version, or for 0 only if it is absent.
func Expect(version int64) KVOption { return func(op *rest.KVOperation) { op.Expect = &version } }

// AtLeast applies an increment only if its result is n or more.
func AtLeast(n float64) KVOption { return func(op *rest.KVOperation) { op.Min = &n } }

// AtMost applies an increment only if its result is n or less.
func AtMost(n float64) KVOption { return func(op *rest.KVOperation) { op.Max = &n } }

// Get returns a key's entry. found is false if the key is absent or has expired.
func (kv *KV[T]) Get(ctx context.Context, key string) (entry Entry[T], found bool, err error) {
	entry, err = postOne[Entry[T]](ctx, kv.client, transient, kv.client.ApplyKvWithBody, rest.KVOperation{Op: "get", Ns: kv.namespace, Key: &key})
	return entry, entry.Version != 0, err
}

// List yields the entries whose keys start with prefix, in byte order. An error ends the sequence.
func (kv *KV[T]) List(ctx context.Context, prefix string) iter.Seq2[Entry[T], error] {
	return pages[Entry[T]](ctx, kv.client, func(ctx context.Context, after *string) (*http.Response, error) {
		if !utf8.ValidString(prefix) {
			return nil, &Error{Status: http.StatusBadRequest, Code: "QN400", Text: "prefix is not valid UTF-8"}
		}
		return kv.client.ListKv(ctx, rest.KVListRequest{Namespace: kv.namespace, Prefix: &prefix, After: after})
	})
}

// Put stores a value.
func (kv *KV[T]) Put(ctx context.Context, key string, value T, options ...KVOption) (WriteResult[T], error) {
	op, err := putOperation(kv.namespace, key, value, options)
	if err != nil {
		return WriteResult[T]{}, err
	}
	return writeKV[T](ctx, kv.client, op)
}

// Delete deletes a key.
func (kv *KV[T]) Delete(ctx context.Context, key string, options ...KVOption) (WriteResult[T], error) {
	return writeKV[T](ctx, kv.client, deleteOperation(kv.namespace, key, options))
}

// Increment adds to a number. A new key starts at 0. Use IncrementInt for a counter that can exceed 2^53.
func (kv *KV[T]) Increment(ctx context.Context, key string, delta float64, options ...KVOption) (WriteResult[float64], error) {
	return writeKV[float64](ctx, kv.client, incrementOperation(kv.namespace, key, delta, options))
}

// IncrementInt is Increment for a whole number. It is exact above 2^53, where a float64 is rounded.
func (kv *KV[T]) IncrementInt(ctx context.Context, key string, delta int64, options ...KVOption) (WriteResult[int64], error) {
	return writeKV[int64](ctx, kv.client, intIncrement{incrementOperation(kv.namespace, key, 0, options), delta})
}

// intIncrement is an increment whose delta is encoded exactly.
type intIncrement struct {
	rest.KVOperation
	Delta int64 `json:"delta"`
}

func writeKV[T any](ctx context.Context, c *Client, op any) (WriteResult[T], error) {
	return postOne[WriteResult[T]](ctx, c, rateLimited, c.ApplyKvWithBody, op)
}

func putOperation(namespace, key string, value any, options []KVOption) (rest.KVOperation, error) {
	text, err := encodeJSON(value)
	if err != nil {
		return rest.KVOperation{}, fmt.Errorf("encode value of key %q: %w", key, err)
	}
	op := withOptions(rest.KVOperation{Op: "put", Ns: namespace, Key: &key, Value: text, Forever: new(true)}, options)
	if orZero(op.Expect) > 0 {
		op.Forever = nil // so that the server refuses to remove a time to live
	}
	return op, nil
}

func deleteOperation(namespace, key string, options []KVOption) rest.KVOperation {
	return withOptions(rest.KVOperation{Op: "delete", Ns: namespace, Key: &key}, options)
}

func incrementOperation(namespace, key string, delta float64, options []KVOption) rest.KVOperation {
	return withOptions(rest.KVOperation{Op: "incr", Ns: namespace, Key: &key, Delta: &delta, Forever: new(true)}, options)
}

func withOptions(op rest.KVOperation, options []KVOption) rest.KVOperation {
	for _, option := range options {
		option(&op)
	}
	return op
}
