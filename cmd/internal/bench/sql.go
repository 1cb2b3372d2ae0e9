package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"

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
	_, err = db.New(conn).ConfigureQueue(ctx, db.ConfigureQueueParams{Queue: benchQueue, Options: benchQueueOptions(o), TenantID: client.OwnTenant()})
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
	w, err := t.worker(ctx, i)
	if err != nil {
		return nil, err
	}
	if t.o.Op == "push-grouped" {
		return &groupedProducer{sqlWorker: w}, nil
	}
	return &manyProducer{sqlWorker: w}, nil
}

func (t *sqlTarget) Consumer(ctx context.Context, i int) (benchkit.Consumer, error) {
	w, err := t.worker(ctx, i)
	if err != nil {
		return nil, err
	}
	return &sqlConsumer{sqlWorker: w, group: benchGroup(i, t.o)}, nil
}

// benchGroup is the group of consumer i: queue mode where there is one group.
func benchGroup(i int, o benchkit.Options) string {
	if o.Groups == 1 {
		return queueMode
	}
	return fmt.Sprintf("g%d", i%o.Groups)
}

func (t *sqlTarget) worker(ctx context.Context, i int) (*sqlWorker, error) {
	conn, err := pgx.Connect(ctx, t.dsn)
	if err != nil {
		return nil, fmt.Errorf("connect: %w", err)
	}
	return &sqlWorker{conn: conn, queries: db.New(conn), o: t.o, partitions: benchPartitions(i, t.o)}, nil
}

// benchPartitions are the partitions of producer i.
func benchPartitions(i int, o benchkit.Options) []string {
	byPartition := make([]string, o.Partitions)
	for k := range byPartition {
		byPartition[k] = fmt.Sprintf("p%d-%d", i, k)
	}
	return byPartition
}

// sqlWorker has a connection of its own.
type sqlWorker struct {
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

func (w *sqlWorker) Close() error { return w.conn.Close(context.Background()) }

// clientIDs are time-ordered ids, as an application would send them.
func clientIDs(n int) []string {
	ids := make([]string, n)
	for i := range ids {
		ids[i] = uuid.Must(uuid.NewV7()).String()
	}
	return ids
}

// manyProducer calls what applications call. It keeps no ids, as the plain
// table's insert returns none, so the statement counts what was stored.
type manyProducer struct{ *sqlWorker }

func (p *manyProducer) Push(ctx context.Context, payloads []string) error {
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

func (p *manyProducer) pushOne(ctx context.Context, payload string) error {
	r, err := p.queries.PushMessage(ctx, db.PushMessageParams{Queue: benchQueue, Payload: []byte(payload), Partition: p.partitions[0]})
	if err != nil {
		return err
	}
	if r.Status != "queued" {
		return fmt.Errorf("the message is %s", r.Status)
	}
	return nil
}

// groupedProducer calls what the server calls.
type groupedProducer struct{ *sqlWorker }

func (p *groupedProducer) Push(ctx context.Context, payloads []string) error {
	arg := db.PushParams{Payloads: payloads, TenantID: client.OwnTenant()}
	byPartition := nextPartitions(p.partitions, &p.at, len(payloads))
	for i, indexes := range byPartition {
		// The first partitions have one message more when the batch does not divide.
		count := (len(payloads) + len(byPartition) - 1 - i) / len(byPartition)
		arg.Queues = append(arg.Queues, benchQueue)
		arg.Partitions = append(arg.Partitions, indexes)
		arg.Counts = append(arg.Counts, int32(count))
		arg.Nonces = append(arg.Nonces, rand.Int64N(1<<42))
	}
	if p.o.ClientIDs {
		for _, id := range clientIDs(len(payloads)) {
			arg.TransactionIds = append(arg.TransactionIds, &id)
		}
	}
	rows, err := p.queries.Push(ctx, arg)
	if err != nil {
		return err
	}
	var stored int
	for _, r := range rows {
		if r.Status != "queued" {
			return fmt.Errorf("group %d is %s", r.Grp, r.Status)
		}
		stored += int(r.Frames)
	}
	return client.CheckResultCount(len(payloads), stored)
}

// sqlConsumer pops from any partition. It acknowledges a batch in the transaction
// and the round trip of the next pop, as a consumer that keeps going would.
type sqlConsumer struct {
	*sqlWorker
	group string
	held  []db.PopRowV2 // taken and not acknowledged
}

func (c *sqlConsumer) Take(ctx context.Context, n int, seen func([]string)) (int, error) {
	var rows []db.PopRowV2
	err := pipeline(ctx, c.conn, func(queries *db.Queries) (err error) {
		refused := c.ack(ctx, queries, c.held)
		rows, err = c.pop(ctx, queries, n)
		return errors.Join(refused, err)
	})
	if err != nil {
		return 0, err
	}
	c.held = rows
	return show(rows, seen), nil
}

func (c *sqlConsumer) pop(ctx context.Context, queries *db.Queries, n int) ([]db.PopRowV2, error) {
	return delivered(queries.PopV2(ctx, db.PopV2Params{Queue: benchQueue, ConsumerGroup: &c.group, SubscriptionMode: &fromTheStart, Batch: int32(n),
		MaxPartitions: 1, TenantID: client.OwnTenant()}))
}

// delivered removes the one row that an empty pop returns.
func delivered(rows []db.PopRowV2, err error) ([]db.PopRowV2, error) {
	return slices.DeleteFunc(rows, func(r db.PopRowV2) bool { return r.PartitionID == nil }), err
}

// show hands the messages to the cell and counts them.
func show(rows []db.PopRowV2, seen func([]string)) (taken int) {
	for _, r := range rows {
		taken += len(r.Payloads)
		seen(r.Payloads)
	}
	return taken
}

// ack finishes a batch; none is fine.
func (c *sqlConsumer) ack(ctx context.Context, queries *db.Queries, rows []db.PopRowV2) error {
	switch {
	case len(rows) == 0:
		return nil
	case c.o.AckByID:
		return c.ackByID(ctx, queries, rows)
	}
	return c.ackUpto(ctx, queries, rows[len(rows)-1])
}

// Close acknowledges what was taken last.
func (c *sqlConsumer) Close() error {
	err := c.ack(context.Background(), c.queries, c.held)
	return errors.Join(err, c.sqlWorker.Close())
}

func (c *sqlConsumer) ackUpto(ctx context.Context, queries *db.Queries, last db.PopRowV2) error {
	results, err := queries.AckUpto(ctx, db.AckUptoParams{PartitionIds: []uuid.UUID{*last.PartitionID}, ConsumerGroups: []string{c.group},
		LeaseIds: []string{*last.LeaseID}, Offsets: []int64{*last.LastOffset}, Ok: true})
	return ackOutcome(results, err, 1)
}

// fromTheStart is the subscription mode of every group of a cell.
var fromTheStart = "all"

// queueMode is the group of a pop that names none.
const queueMode = "__QUEUE_MODE__"

func (c *sqlConsumer) ackByID(ctx context.Context, queries *db.Queries, rows []db.PopRowV2) error {
	n := 0
	for _, r := range rows {
		n += len(r.Payloads)
	}
	arg := db.AckParams{PartitionIds: []uuid.UUID{*rows[0].PartitionID}, ConsumerGroups: []string{c.group}, LeaseIds: []*string{rows[0].LeaseID},
		Counts: []int32{int32(n)}, TenantID: client.OwnTenant()}
	for _, r := range rows {
		for k := range r.Payloads {
			id := frameID(*r.IDBase, *r.FirstOffset+int64(k)-*r.SegmentBase)
			if len(r.TransactionIds) > 0 && r.TransactionIds[k] != nil {
				id = *r.TransactionIds[k]
			}
			arg.TransactionIds = append(arg.TransactionIds, id)
			arg.Statuses = append(arg.Statuses, "completed")
		}
	}
	results, err := queries.Ack(ctx, arg)
	return ackOutcome(results, err, n)
}

// frameID is the id of frame k of a segment: its base plus k.
func frameID(base uuid.UUID, k int64) string {
	base[13] |= byte(k>>16) & 0x0f
	base[14], base[15] = byte(k>>8), byte(k)
	return base.String()
}

func ackOutcome(results []db.AckRow, err error, n int) error {
	if err != nil {
		return err
	}
	for _, v := range results {
		if !v.Success {
			return fmt.Errorf("ack of item %d refused: %s", v.Item, client.Deref(v.Error))
		}
	}
	return client.CheckResultCount(n, len(results))
}
