package main

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"

	"github.com/google/uuid"
)

// generatedID returns an id such as a client gives to a job that has none. All of them select the same partition.
func generatedID(task string) string {
	id := uuid.Must(uuid.NewV7())
	id[6], id[8] = id[6]&0x0f|0x80, id[8]&0xcf
	sum := sha256.Sum256([]byte(task))
	return id.String()[:33] + hex.EncodeToString(sum[:2])[:3]
}

// enqueueSteps stores the jobs of an unordered task, as a client does in a transaction and as a server does.
func (c *countedCalls) enqueueSteps() []countedStep {
	step := func(name string, call func(context.Context) error) countedStep {
		return countedStep{[]string{name}, call}
	}
	inTransaction := func(name, option string, value func() any) countedStep {
		return step(name, func(ctx context.Context) error { return c.enqueue(ctx, option, value) })
	}
	overHTTP := func(name, partition string, id func() string) countedStep {
		return step(name, func(ctx context.Context) error { return c.pushJobs(ctx, partition, id) })
	}
	generated := func() string { return generatedID(queue) }
	return []countedStep{
		inTransaction("plain", "", nil),
		inTransaction("id", "transactionId", func() any { return uuid.NewString() }),
		inTransaction("key", "partition", func() any { return "customer" }),
		inTransaction("new key", "partition", func() any { return uuid.NewString() }),
		inTransaction("delayed", "delayMs", func() any { return 3_600_000 }),
		overHTTP("plain over HTTP", defaultPartition, generated),
		overHTTP("id over HTTP", defaultPartition, uuid.NewString),
		overHTTP("key over HTTP", "customer", generated),
	}
}

// enqueue gives each job one option, unless that is empty.
func (c *countedCalls) enqueue(ctx context.Context, option string, value func() any) error {
	var options []map[string]any
	for range c.payloads {
		if option != "" {
			options = append(options, map[string]any{option: value()})
		}
	}
	function, payloads, given := "enqueue_many_v2", any(c.payloads), any(options)
	if len(c.payloads) == 1 {
		function, payloads = "enqueue_v2", c.payloads[0]
		if options != nil {
			given = options[0]
		}
	}
	var text []byte
	if options != nil {
		text, _ = json.Marshal(given)
	}
	return c.expect(ctx, c.first, fmt.Sprintf(`SELECT count(*) FROM queen.%s($1, $2, $3, '{}') WHERE NOT duplicate`, function), queue, payloads, text)
}

func (c *countedCalls) pushJobs(ctx context.Context, partition string, id func() string) error {
	ids := make([]string, len(c.payloads))
	for i := range ids {
		ids[i] = id()
	}
	return c.expect(ctx, c.first, `SELECT sum(frames) FROM queen.log_push_v1($1, $2, $3, $4, $5, NULL, '{1}', true, $6, p_sealed => '{f}')`,
		[]string{queue}, []string{partition}, []int{len(ids)}, c.payloads, ids, defaultTenant)
}
