package client

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"regent.local/regent/api"
	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db"
	"regent.local/regent/db/connect"
	"regent.local/regent/db/dberr"
	"regent.local/regent/db/session"
)

const (
	// sqlConnections is enough for the workers of a push.
	sqlConnections = 16
	// PollEvery is the polling interval of pop --wait and tail -f. The stored functions never wait.
	PollEvery = 250 * time.Millisecond
	// TimestampLayout is the API's format for message times.
	TimestampLayout = "2006-01-02T15:04:05.000000Z"
)

// SQL implements Backend with the public stored functions. Its Routes run in this process.
type SQL struct {
	*Routes
	pool    *pgxpool.Pool
	Queries *db.Queries
}

// OpenSQL returns a client for dsn with default settings.
func OpenSQL(ctx context.Context, dsn string, retry Retrier) (*SQL, error) {
	cfg := api.DefaultConfig()
	cfg.DatabaseURL, cfg.PoolSize = dsn, sqlConnections
	return OpenPool(ctx, cfg, retry)
}

// OpenPool returns a client that uses the database settings of cfg.
func OpenPool(ctx context.Context, cfg api.Config, retry Retrier) (*SQL, error) {
	cfg.ExecMode = "cache_describe" // works with and without a pooler
	config, err := api.PoolConfig(cfg)
	if err != nil {
		return nil, err
	}
	pool, err := pgxpool.NewWithConfig(ctx, config)
	if err != nil {
		return nil, fmt.Errorf("open database connections: %w", err)
	}
	routes := &Routes{direct: api.NewDirect(pool), retry: retry}
	routes.ClientWithResponses, err = rest.NewClientWithResponses("http://localhost", rest.WithHTTPClient(routes.direct))
	return &SQL{Routes: routes, pool: pool, Queries: db.New(connect.UTF8(pool))}, err
}

// Close implements Backend.
func (c *SQL) Close() { c.pool.Close() }

// CheckSettings returns the problems that a server would find at start-up.
func (c *SQL) CheckSettings(ctx context.Context) (problems []connect.Problem, err error) {
	err = c.Run(ctx, RetryIdempotent, func() (err error) {
		problems, err = connect.Check(ctx, c.pool)
		return err
	})
	return problems, err
}

// SQLError is a failed call of a stored function.
type SQLError struct{ Err error }

// Unwrap returns the cause.
func (e *SQLError) Unwrap() error                 { return e.Err }
func (e *SQLError) retryAfterHint() time.Duration { return 0 }

// ExitCode returns the exit code for the error.
func (e *SQLError) ExitCode() int {
	switch {
	case IsNotInstalled(e.Err):
		return term.ExitUser
	case term.IsDenied(e.Err):
		return term.ExitAuth
	}
	return dberr.ExitCode(e.Err)
}

// Error includes the driver's details, which a server would only log.
func (e *SQLError) Error() string {
	known := dberr.From(e.Err)
	switch {
	case IsNotInstalled(e.Err):
		return NotInstalledMessage
	case known.Code == "42501":
		return fmt.Sprintf("permission denied: grant the role queen_reader, queen_writer or queen_admin (%s)", e.Err)
	case known.Code == "" && strings.HasPrefix(e.Err.Error(), known.Message):
		return e.Err.Error()
	case known.Code == "":
		return known.Message + ": " + e.Err.Error()
	case !strings.HasPrefix(known.Code, "QN"):
		return fmt.Sprintf("%s (%s): %s", known.Message, known.Code, e.Err)
	}
	return known.Message
}

func (e *SQLError) retry() (later, unsent bool) { return dberr.Retryable(e.Err), !dberr.Unknown(e.Err) }

// Run executes call and retries it as the policy allows.
func (c *SQL) Run(ctx context.Context, policy RetryPolicy, call func() error) error {
	return c.retry.do(ctx, policy, func() error {
		if err := call(); err != nil {
			return &SQLError{Err: err}
		}
		return nil
	})
}

// write is Run for a call that changes data. It succeeds only once the synchronous standbys, if any, have the change.
// A failed wait is not retried alone, because the next one might reach a new primary that lacks the change.
func (c *SQL) write(ctx context.Context, policy RetryPolicy, call func() error) error {
	return c.Run(ctx, policy, func() error {
		if err := call(); err != nil {
			return err
		}
		return c.AwaitReplication(ctx)
	})
}

// AwaitReplication waits until the synchronous standbys, if any, have all earlier commits.
func (c *SQL) AwaitReplication(ctx context.Context) error {
	conn, err := c.pool.Acquire(ctx)
	if err != nil {
		// The cause is not wrapped: it must not make the preceding call look safe to retry.
		return fmt.Errorf("%w: %v", dberr.ErrNotReplicated, err)
	}
	defer conn.Release()
	return session.AwaitReplication(ctx, conn.Conn())
}

// checkUnencrypted fails if an encrypted queue would refuse one of the values, which PostgreSQL would then log. kind
// and target are as in queen.check_unencrypted_v1.
func (c *SQL) checkUnencrypted(ctx context.Context, kind, target string, values ...[]byte) error {
	for _, value := range values {
		if len(value) > 0 && string(value) != "null" && !api.IsEnvelope(value) {
			return c.Run(ctx, RetryIdempotent, func() error { return c.Queries.CheckUnencrypted(ctx, kind, target) })
		}
	}
	return nil
}

// Push implements Backend.
func (c *SQL) Push(ctx context.Context, items []PushItem) ([]PushResult, error) {
	arg := db.PushManyParams{Queue: items[0].Queue}
	for i, it := range items {
		if len(it.Headers) > 0 {
			if arg.Headers == nil { // the push is faster without this array
				arg.Headers = make([]json.RawMessage, len(items))
			}
			arg.Headers[i] = encodeHeaders(it.Headers)
		}
		arg.Payloads = append(arg.Payloads, it.Payload)
		arg.Partitions = append(arg.Partitions, it.Partition)
		arg.TransactionIds = append(arg.TransactionIds, it.TransactionID)
		arg.Keys = append(arg.Keys, Optional(it.Key))
	}
	if err := c.checkUnencrypted(ctx, "message", arg.Queue, arg.Payloads...); err != nil {
		return nil, fmt.Errorf("push: %w", err)
	}
	var rows []db.PushedMessage
	err := c.write(ctx, pushRetryPolicy(items), func() (err error) {
		ctx, done := context.WithCancel(ctx)
		defer done()
		rows, err = c.Queries.PushMany(withGrace(ctx), arg)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("push: %w", err)
	}
	results := make([]PushResult, len(rows))
	for i, r := range rows {
		results[i] = PushResult{Status: r.Status, TransactionID: r.TransactionID}
		if r.Offset != nil {
			results[i].Reference = wire.Reference(arg.Queue, r.Partition, r.TransactionID, wire.AtOffset(*r.Offset))
		} else {
			results[i].Reference = wire.Reference(arg.Queue, r.Partition, r.TransactionID, 0)
		}
	}
	return results, CheckResultCount(len(items), len(results))
}

// Pop implements Backend.
func (c *SQL) Pop(ctx context.Context, req PopRequest) ([]Message, error) {
	arg := db.PopMessagesV2Params{Queue: req.Queue, Batch: int32(req.Batch), ConsumerGroup: Optional(req.Group),
		Partition: Optional(req.Partition), AutoAck: req.AutoAck, MaxPartitions: int32(req.Partitions),
		SubscriptionMode: req.Mode, SubscriptionFrom: Optional(req.From)}
	if req.Mode == "" {
		arg.SubscriptionMode = "new"
	}
	if req.Lease > 0 {
		s := int32(seconds(req.Lease))
		arg.LeaseSeconds = &s
	}
	began := time.Now()
	for deadline := began.Add(req.Wait); ; {
		var rows []db.PoppedMessageV2
		err := c.Run(ctx, RetryUnsent, func() (err error) {
			rows, err = c.Queries.PopMessagesV2(ctx, arg)
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("pop from %q: %w", req.Queue, err)
		}
		if left := time.Until(deadline); len(rows) > 0 || left <= 0 {
			return sqlMessages(req.Queue, req.Group, rows)
		}
		if err := Sleep(ctx, min(PollEvery, time.Until(deadline))); err != nil {
			return nil, err
		}
		waited := int32(min(time.Since(began), 24*time.Hour).Milliseconds())
		arg.WaitedMs = &waited
	}
}

func sqlMessages(queue, group string, rows []db.PoppedMessageV2) (messages []Message, err error) {
	messages = make([]Message, len(rows))
	for i, r := range rows {
		messages[i] = Message{Queue: queue, Partition: r.Partition, PartitionID: r.PartitionID.String(), Offset: &r.Offset,
			ID: r.ID.String(), TransactionID: r.TransactionID, Key: r.Key, CreatedAt: r.CreatedAt.UTC().Format(TimestampLayout),
			LeaseID: r.LeaseID, ConsumerGroup: group, DeliveryAttempt: int(r.DeliveryAttempt), Data: r.Payload}
		if messages[i].Headers, err = decodeHeaders(r.Headers); err != nil {
			return nil, err
		}
	}
	return messages, nil
}

// Read returns a partition's messages from an offset or a time, or the last ones if both are nil,
// without consuming them.
func (c *SQL) Read(ctx context.Context, req ReadRequest) ([]Message, error) {
	arg := db.ReadPartitionV2Params{Queue: req.Queue, Partition: req.Partition, FromOffset: req.From, MaxRows: int32(req.Limit), Since: req.Since}
	var rows []db.PoppedMessageV2
	err := c.Run(ctx, RetryIdempotent, func() (err error) {
		rows, err = c.Queries.ReadPartitionV2(ctx, arg)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("read %q: %w", req.Queue, err)
	}
	return sqlMessages(req.Queue, "", rows)
}

// WrittenPartition is a partition that WrittenPartitions returns.
type WrittenPartition struct {
	Name          string
	Head          int64
	WrittenBefore time.Time // none of its messages up to Head is as new
}

// WrittenPartitions returns the partitions of a queue that have been written since a time, or all if that is nil. A later call
// from safeTime on misses no write.
func (c *SQL) WrittenPartitions(ctx context.Context, queue string, since *time.Time) (all []WrittenPartition, safeTime time.Time, err error) {
	arg := db.QueuePartitionsChangedParams{Queue: queue, Since: since}
	for more := true; more; more = arg.After != nil {
		var rows []db.ChangedPartition
		err := c.Run(ctx, RetryIdempotent, func() (err error) {
			rows, err = c.Queries.QueuePartitionsChanged(ctx, arg)
			return err
		})
		if err != nil {
			return nil, safeTime, fmt.Errorf("list the partitions of %q: %w", queue, err)
		}
		for _, row := range rows {
			if safeTime, arg.After = row.SafeTime, row.Next; row.Name != nil {
				// The time is truncated to seconds, and can lag by another second.
				all = append(all, WrittenPartition{*row.Name, *row.LastOffset, row.LastWriteAt.Add(2 * time.Second)})
			}
		}
	}
	return all, safeTime, nil
}

// ReadRequest holds the parameters of SQL.Read.
type ReadRequest struct {
	Queue, Partition string
	From             *int64
	Since            *time.Time
	Limit            int
}
