package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
)

func pushWithRandomIDs(ctx context.Context, conn *pgx.Conn, payloads, partitions []string) error {
	ids := make([]string, len(payloads))
	for i := range ids {
		ids[i] = uuid.NewString()
	}
	call, args := `push_many_v1($1, $2, $3, $4)`, []any{queue, payloads, partitions, ids}
	if len(payloads) == 1 {
		call, args = `push_v1($1, $2, $3, $4)`, []any{queue, payloads[0], partitions[0], ids[0]}
	}
	var stored int
	err := conn.QueryRow(ctx, `SELECT count(*) FROM queen.`+call+` WHERE status = 'queued'`, args...).Scan(&stored)
	if err == nil && stored != len(payloads) {
		return fmt.Errorf("stored %d of %d messages", stored, len(payloads))
	}
	return err
}

// leasedBatch is the result of one pop_v1 call.
type leasedBatch struct {
	lease    string
	payloads []string
	ids      map[uuid.UUID][]string // by partition
}

func popBatch(ctx context.Context, conn *pgx.Conn, n int) (leasedBatch, error) {
	rows, _ := conn.Query(ctx, `SELECT partition_id, transaction_id, lease_id, payload
		FROM queen.pop_v1($1, $2, $3, p_max_partitions => $2)`, queue, n, consumerGroup)
	b := leasedBatch{ids: map[uuid.UUID][]string{}}
	var partition [16]byte
	var id, payload string
	_, err := pgx.ForEachRow(rows, []any{&partition, &id, &b.lease, &payload}, func() error {
		b.ids[partition], b.payloads = append(b.ids[partition], id), append(b.payloads, payload)
		return nil
	})
	return b, err
}

func (b leasedBatch) ackLease(ctx context.Context, conn *pgx.Conn) error {
	return checkAck(conn.QueryRow(ctx, `SELECT count(*) FILTER (WHERE success) = $3 FROM queen.ack_lease_v1($1, $2)`, b.lease, consumerGroup, len(b.ids)))
}

func checkAck(row pgx.Row) error {
	var success bool
	if err := row.Scan(&success); err != nil || success {
		return err
	}
	return errors.New("an ack was rejected")
}
