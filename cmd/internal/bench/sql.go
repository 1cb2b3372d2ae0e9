package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"regent.local/regent/cmd/benchkit"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/db"
	"regent.local/regent/db/migrate"
)

const benchQueue = "bench"

// sqlTarget is Regent as its SQL functions.
type sqlTarget struct {
	dsn string
	o   benchkit.Options
}

func newSQLTarget(ctx context.Context, dsn string, o benchkit.Options) (benchkit.Target, error) {
	if err := migrate.Up(ctx, dsn, slog.New(slog.DiscardHandler)); err != nil {
		return nil, err
	}
	conn, err := pgx.Connect(ctx, dsn)
	if err != nil {
		return nil, err
	}
	defer func() { _ = conn.Close(context.WithoutCancel(ctx)) }()
	queries := db.New(conn)
	tenant, err := queries.GetTenant(ctx)
	if err == nil {
		_, err = queries.ConfigureQueue(ctx, db.ConfigureQueueParams{Queue: benchQueue, Options: benchQueueOptions(o), TenantID: tenant})
	}
	if err != nil {
		return nil, fmt.Errorf("configure the queue: %w", err)
	}
	return &sqlTarget{dsn: dsn, o: o}, nil
}

func benchQueueOptions(o benchkit.Options) json.RawMessage {
	if o.Dedup {
		return json.RawMessage(`{"dedupWindowSeconds":3600}`)
	}
	return json.RawMessage(`{"dedupWindowSeconds":0}`)
}

func (t *sqlTarget) Close() {}

func (t *sqlTarget) Producer(ctx context.Context, i int) (benchkit.Producer, error) {
	conn, err := pgx.Connect(ctx, t.dsn)
	if err != nil {
		return nil, fmt.Errorf("connect: %w", err)
	}
	return &sqlProducer{conn: conn, queries: db.New(conn), o: t.o, partitions: benchPartitions(i, t.o)}, nil
}

func (t *sqlTarget) Consumer(context.Context, int) (benchkit.Consumer, error) {
	return nil, errors.ErrUnsupported
}

// benchPartitions are the partitions of producer i.
func benchPartitions(i int, o benchkit.Options) []string {
	byPartition := make([]string, o.Partitions)
	for k := range byPartition {
		byPartition[k] = fmt.Sprintf("p%d-%d", i, k)
	}
	return byPartition
}

// sqlProducer calls what applications call, on a connection of its own.
type sqlProducer struct {
	conn       *pgx.Conn
	queries    *db.Queries
	o          benchkit.Options
	partitions []string
	at         int // first partition of the next call
}

// nextPartitions are the partitions of the next call, all of them when there are few.
func nextPartitions(byPartition []string, at *int, messages int) []string {
	if messages >= len(byPartition) {
		return byPartition
	}
	picked := make([]string, messages)
	for i := range picked {
		picked[i] = byPartition[(*at+i)%len(byPartition)]
	}
	*at = (*at + messages) % len(byPartition)
	return picked
}

func (p *sqlProducer) Close() error { return p.conn.Close(context.Background()) }

// clientIDs are time-ordered ids, as an application would send them.
func clientIDs(n int) []string {
	ids := make([]string, n)
	for i := range ids {
		ids[i] = uuid.Must(uuid.NewV7()).String()
	}
	return ids
}

func (p *sqlProducer) Push(ctx context.Context, payloads []string) error {
	if len(payloads) == 1 && !p.o.ClientIDs {
		return p.pushOne(ctx, payloads[0])
	}
	arg := db.CountPushedParams{Queue: benchQueue, Payloads: make([][]byte, len(payloads)), Partitions: p.partitions}
	for i, payload := range payloads {
		arg.Payloads[i] = []byte(payload)
	}
	if len(p.partitions) > 1 {
		byPartition := nextPartitions(p.partitions, &p.at, len(payloads))
		arg.Partitions = make([]string, len(payloads))
		for i := range payloads {
			arg.Partitions[i] = byPartition[i%len(byPartition)]
		}
	}
	if p.o.ClientIDs {
		arg.TransactionIds = clientIDs(len(payloads))
	}
	stored, err := p.queries.CountPushed(ctx, arg)
	if err != nil {
		return err
	}
	return client.CheckResultCount(len(payloads), int(stored))
}

func (p *sqlProducer) pushOne(ctx context.Context, payload string) error {
	r, err := p.queries.PushMessage(ctx, db.PushMessageParams{Queue: benchQueue, Payload: []byte(payload), Partition: p.partitions[0]})
	if err != nil {
		return err
	}
	if r.Status != "queued" {
		return fmt.Errorf("the message is %s", r.Status)
	}
	return nil
}
