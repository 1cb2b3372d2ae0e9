package transact

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/payloadkey"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
)

// spawned is the result of log_spawn_jobs_v1.
type spawned struct {
	Canceled          bool
	Pushed, Scheduled int
}

// Spawn stores a chunk of the children of a job in a partition, under the rules of Enqueue. It reports whether the
// parent has been canceled.
func (c *Committer) Spawn(ctx context.Context, tenant, partition uuid.UUID, chunk *wire.SpawnRequest, subject *string) (canceled bool, err error) {
	queue := ident.QueueKey{Tenant: tenant, Queue: chunk.Queue}
	items, err := itemKeys(chunk)
	if err != nil {
		return false, err
	}
	// The database refuses new children of a plain task for an encrypted parent. Their payloads must not reach it as plaintext either.
	parents, err := c.keyring.EncryptedPartitions(ctx, tenant, []uuid.UUID{partition})
	if err == nil && parents[partition] {
		err = c.keyring.RequireKey()
	}
	if err != nil {
		return false, err
	}
	refund, err := c.admitJobs(ctx, tenant, chunk.Jobs)
	if err != nil {
		return false, err
	}
	var result spawned
	err = c.withEncryption(ctx, tenant, []string{queue.Queue}, func(encrypted encryption.Encrypted[string]) error {
		jobs, err := c.jobArguments(ctx, queue, chunk.Jobs, subject, encrypted[queue.Queue] || parents[partition], false)
		if err != nil {
			return err
		}
		args := db.SpawnJobsParams{
			PartitionID: partition, MessageOffset: chunk.Offset, LeaseID: chunk.LeaseID, ConsumerGroup: codec.NilIfEmpty(codec.Deref(chunk.ConsumerGroup)),
			TenantID: tenant, Name: chunk.Name, ItemPosition: chunk.Position, IsLast: chunk.Last, Queue: queue.Queue, Payloads: jobs.Payloads,
			Options: markGeneratedIDs(jobs.Options, chunk.Items), Sealed: jobs.Sealed, Keyed: jobs.Sealed, ProducerSub: subject, CallNumber: chunk.Call,
		}
		result, err = c.storeChunk(ctx, queue, args, items)
		if err != nil && dberr.From(err).Detail == "p_keyed" { // the encryption has changed since the first chunk
			args.Keyed = !args.Keyed
			result, err = c.storeChunk(ctx, queue, args, items)
		}
		return err
	})
	if err == nil && result.Scheduled == 0 || pool.NotCommitted(err) {
		refund()
	}
	if result.Pushed > 0 {
		c.producer.Wake(queue)
		c.counters.AddPushed(metrics.ByName(queue), result.Pushed)
	}
	return result.Canceled, err
}

func (c *Committer) storeChunk(ctx context.Context, queue ident.QueueKey, args db.SpawnJobsParams, items []spawnItem) (result spawned, err error) {
	hash := func(item string) string { return item }
	if args.Keyed {
		if err := c.keyring.RequireKey(); err != nil {
			return result, err
		}
		hasher, err := c.keyring.KeyHasher(ctx, queue)
		if err != nil {
			return result, err
		}
		hash = hasher.Hash
	}
	args.Items, args.KeylessItems = make([]string, len(items)), make([]string, len(items))
	for i, item := range items {
		args.Items[i], args.KeylessItems[i] = hash(item.withKey), hash(item.keyless)
	}
	err = c.pool.Write(ctx, func(ctx context.Context, q db.Querier) error {
		document, err := q.SpawnJobs(ctx, args)
		if err != nil {
			return err
		}
		return json.Unmarshal(document, &result)
	})
	return result, err
}

// hasItem reports whether the caller has said how to recognize job i.
func hasItem(items []json.RawMessage, i int) bool {
	return i < len(items) && len(items[i]) > 0 && string(items[i]) != "null"
}

// spawnItem has the hashes by which a later run recognizes a job, with and without its partition key.
type spawnItem struct{ withKey, keyless string }

// itemKeys returns the hashes of each job's item, or else of its id or its payload.
// Equal JSON values have equal hashes, whatever the order of their members.
func itemKeys(chunk *wire.SpawnRequest) ([]spawnItem, error) {
	if len(chunk.Items) > 0 && len(chunk.Items) != len(chunk.Jobs) {
		return nil, wire.BadField("items", "must have one element for each job")
	}
	keys := make([]spawnItem, len(chunk.Jobs))
	var excessDigits int64
	for i, job := range chunk.Jobs {
		field, value := fmt.Sprintf("jobs[%d].payload", i), job.Payload
		switch {
		case hasItem(chunk.Items, i):
			field, value = fmt.Sprintf("items[%d]", i), chunk.Items[i]
		case job.TransactionID != nil:
			keys[i] = itemKey(job, "id", *job.TransactionID)
			continue
		}
		if !codec.IsPayload(value) {
			return nil, wire.BadField(field, "is nested too deeply")
		}
		if err := checkComparable(field, value, &excessDigits, "transactionId"); err != nil {
			return nil, err
		}
		keys[i] = itemKey(job, "value", payloadkey.Of(string(value)))
	}
	return keys, nil
}

func itemKey(job wire.NewJob, kind, identity string) spawnItem {
	hash := func(partition string) string {
		sum := sha256.Sum256(fmt.Appendf(nil, "%q %s %s", partition, kind, identity))
		return hex.EncodeToString(sum[:])
	}
	return spawnItem{hash(codec.Deref(job.Partition)), hash("")}
}

// markGeneratedIDs adds the option generatedId to the jobs that have an item.
func markGeneratedIDs(options []byte, items []json.RawMessage) []byte {
	if len(items) == 0 {
		return options
	}
	var each []map[string]json.RawMessage
	_ = json.Unmarshal(options, &each) // jobArguments has encoded it
	for i := range each {
		if hasItem(items, i) {
			each[i]["generatedId"] = json.RawMessage("true")
		}
	}
	options, _ = json.Marshal(each)
	return options
}
