package transact

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/internal/quota"
	"regent.local/regent/api/payloadkey"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/connect"
)

var errPaused = wire.NewError(http.StatusServiceUnavailable, "", "pushes are paused, and these jobs cannot be spooled")

// Enqueue stores jobs, all or nothing. The delayed ones are subject to the limits of timers, and the others to a pause
// of pushes.
func (c *Committer) Enqueue(ctx context.Context, queue ident.QueueKey, jobs []wire.NewJob, subject *string, applyDefinition bool) ([]wire.EnqueuedJob, error) {
	refund, err := c.admitJobs(ctx, queue.Tenant, jobs)
	if err != nil {
		return nil, err
	}
	var rows []db.EnqueuedJobV2
	err = c.withEncryption(ctx, queue.Tenant, []string{queue.Queue}, func(encrypted encryption.Encrypted[string]) error {
		args, err := c.jobArguments(ctx, queue, jobs, subject, encrypted[queue.Queue], applyDefinition)
		if err != nil {
			return err
		}
		return c.pool.CallLocking(ctx, func(ctx context.Context, conn *pgx.Conn, lockTimeoutMs int32) (err error) {
			args.LockTimeoutMs = lockTimeoutMs
			rows, err = db.New(connect.UTF8(conn)).StoreJobsV2(ctx, args)
			// Clients take a duplicate as proof of an earlier commit, and a call that has only those may write nothing.
			if err == nil && !slices.ContainsFunc(rows, func(r db.EnqueuedJobV2) bool { return !r.Duplicate }) {
				return c.pool.AwaitReplication(ctx, conn)
			}
			return err
		})
	})
	if err != nil {
		if pool.NotCommitted(err) {
			refund()
		}
		return nil, err
	}
	results := make([]wire.EnqueuedJob, len(rows))
	var pushed, scheduled int
	for i, row := range rows {
		results[i] = wire.EnqueuedJob{Reference: row.Reference, Duplicate: row.Duplicate, TransactionID: row.TransactionID, Canceling: row.Canceling}
		if !row.Duplicate && isDelayed(jobs[i]) {
			scheduled++
		} else if !row.Duplicate {
			pushed++
		}
	}
	if scheduled == 0 {
		refund()
	}
	if pushed > 0 {
		c.producer.Wake(queue)
		c.counters.AddPushed(metrics.ByName(queue), pushed)
	}
	return results, nil
}

func isDelayed(job wire.NewJob) bool { return job.DelayMs != nil || job.DeliverAt != nil }

// admitJobs checks what the database cannot. Call refund if no timer is stored.
func (c *Committer) admitJobs(ctx context.Context, tenant uuid.UUID, jobs []wire.NewJob) (refund func(), err error) {
	var call quota.Call
	timers := Timers{list: "jobs", operations: make([]timerOperation, len(jobs))}
	for i, job := range jobs {
		if member, reason := checkJob(job); reason != "" {
			return nil, wire.BadField(fmt.Sprintf("jobs[%d].%s", i, member), reason)
		}
		if !isDelayed(job) {
			if c.pause.PushPaused() {
				return nil, errPaused
			}
			continue
		}
		if limit := c.cfg.Timers.MaxPayloadBytes; len(job.Payload) > limit {
			return nil, payloadTooLargeToSchedule(fmt.Sprintf("jobs[%d].payload", i), limit)
		}
		call.Timers++
		timers.operations[i].DeliverAt = job.DeliverAt
		if job.DelayMs != nil {
			timers.operations[i].DelayMs = float64(*job.DelayMs)
		}
	}
	if err = timers.checkHorizon(c.cfg.Timers.Horizon); err != nil {
		return nil, err
	}
	if refund, err = c.quota.Admit(ctx, tenant, call); err != nil || call.Timers == 0 {
		return refund, err
	}
	if err = timers.checkHorizon(c.quota.Horizon(tenant)); err != nil {
		refund()
	}
	return refund, err
}

// checkJob rejects the texts that jsonb cannot hold, and a payload that no pop could return.
func checkJob(job wire.NewJob) (member, reason string) {
	if !codec.IsPayload(job.Payload) {
		return "payload", "is nested too deeply"
	}
	for i, text := range []*string{job.TransactionID, job.Partition, job.Priority, job.UniqueKey, job.DebounceKey} {
		if reason := codec.CheckText(codec.Deref(text)); reason != "" {
			return []string{"transactionId", "partition", "priority", "uniqueKey", "debounceKey"}[i], reason
		}
	}
	_, reason = codec.EncodeHeaders(job.Headers)
	return "headers", reason
}

func (c *Committer) jobArguments(ctx context.Context, queue ident.QueueKey, jobs []wire.NewJob, subject *string, encrypted, applyDefinition bool) (args db.StoreJobsV2Params, err error) {
	if encrypted {
		if jobs, err = c.withHashedKeys(ctx, queue, jobs, applyDefinition); err != nil {
			return args, err
		}
	}
	args = db.StoreJobsV2Params{
		Queue: queue.Queue, Payloads: make([]string, len(jobs)), Sealed: encrypted, ProducerSub: subject, TenantID: queue.Tenant,
		ApplyDefinition: applyDefinition,
	}
	options := make([]wire.NewJob, len(jobs))
	for i, job := range jobs {
		args.Payloads[i] = c.keyring.For(queue.Tenant).Prepare(string(job.Payload), args.Sealed)
		if job.Unique && job.UniqueKey == nil && args.Payloads[i] != string(job.Payload) {
			job.UniqueKey = new(payloadkey.Of(string(job.Payload)))
		}
		job.Payload = nil
		options[i] = job
	}
	args.Options, _ = json.Marshal(options) // the times have been decoded from JSON, so they can be encoded
	return args, nil
}
