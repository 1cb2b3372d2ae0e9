package main

import (
	"cmp"
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	regent "regent.local/regent/api/sdk/go"
)

// regentClient sets no option but the group and the concurrency.
type regentClient struct {
	config
	client *regent.Client
	pool   *pgxpool.Pool // connects only for pushes in SQL
}

func newRegent(cfg config) (client, error) {
	c, err := regent.New(cfg.URL)
	if err != nil {
		return nil, err
	}
	pool, err := newPool(cfg)
	return &regentClient{cfg, c, pool}, err
}

func (c *regentClient) push(ctx context.Context, partition string, o order) error {
	if c.Via == "transaction" {
		return pgx.BeginFunc(ctx, c.pool, func(tx pgx.Tx) error {
			_, err := tx.Exec(ctx, `SELECT queen.push_v1($1, $2, $3)`, queue, o, cmp.Or(partition, "Default"))
			return err
		})
	}
	results, err := regent.Push(ctx, c.client, queue, regent.Item[order]{Value: o, Partition: partition})
	if err == nil && results[0].Status != "queued" {
		return fmt.Errorf("a message is %s", results[0].Status)
	}
	return err
}

func (c *regentClient) consume(ctx context.Context, handle func(string, order) error) error {
	return regent.Consume(ctx, c.client, queue, regent.Consumer{Group: consumerGroup, Concurrency: c.Handlers},
		func(_ context.Context, m regent.Message[order]) error {
			return handle(m.TransactionID, m.Value)
		})
}
