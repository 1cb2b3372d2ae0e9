package regent

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"strconv"

	"regent.local/regent/api/sdk/go/rest"
)

// pushHeadersStatement takes and returns JSON text, because database/sql has no array types.
const pushHeadersStatement = `
SELECT coalesce(json_agg(pushed ORDER BY pushed.item), '[]')::text
FROM json_to_record($2::text::json) AS i (payloads text[], partitions text[], ids text[], keys text[], headers text[]),
     queen.push_many_v2($1, i.payloads::json[], i.partitions, i.ids, i.keys, i.headers::jsonb[]) AS pushed`

// The statements for one message need no arrays, which saves PostgreSQL a fifth of its work.
const (
	pushOneFrom             = `SELECT status, message_id::text, transaction_id, partition, "offset" FROM queen.`
	pushOneStatement        = pushOneFrom + `push_v1($1, $2::text::json, $3, $4, $5)`
	pushOneHeadersStatement = pushOneFrom + `push_v2($1, $2::text::json, $3, $4, $5, $6::text::jsonb)`
)

// Pushed is the result for one item that is pushed in a database transaction.
type Pushed struct {
	// Status is "queued", or "duplicate" if the item's ID was pushed before.
	Status string `json:"status"`
	// MessageID identifies the stored message; for a duplicate, the original.
	MessageID string `json:"message_id"`
	// TransactionID is the item's ID, or a generated one.
	TransactionID string `json:"transaction_id"`
	// Partition is the partition's name.
	Partition string `json:"partition"`
	// Offset is the message's position in the partition.
	Offset int64 `json:"offset"`
	// Reference identifies the job for its status, cancellation and retry.
	Reference string `json:"reference"`
}

// Row is a query result of one row, such as pgx.Row.
type Row interface {
	Scan(dest ...any) error
}

// PgxTx is implemented by pgx.Tx, *pgx.Conn and *pgxpool.Pool. The row type is a parameter so
// that this package does not import pgx.
type PgxTx[R Row] interface {
	QueryRow(ctx context.Context, query string, args ...any) R
}

// SQLTx is implemented by *sql.Tx, *sql.Conn and *sql.DB.
type SQLTx interface {
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
}

// PushPgx pushes messages inside a pgx transaction on Regent's database. They commit or roll back
// with it. It returns one result per item, or the driver's error, and does not retry.
//
// WithinPgx does the same through a client's middleware, and does not accept a pool.
func PushPgx[T any, R Row](ctx context.Context, tx PgxTx[R], queue string, items ...Item[T]) ([]Pushed, error) {
	return pushWith(ctx, tx.QueryRow, queue, items)
}

// PushSQL is PushPgx for a database/sql transaction.
func PushSQL[T any](ctx context.Context, tx SQLTx, queue string, items ...Item[T]) ([]Pushed, error) {
	return pushWith(ctx, tx.QueryRowContext, queue, items)
}

func pushWith[T any, R Row](ctx context.Context, query func(context.Context, string, ...any) R, queue string, items []Item[T]) ([]Pushed, error) {
	encoded, err := encodeWithoutIDs(queue, items)
	if err != nil {
		return nil, err
	}
	return newQuerier(query).push(ctx, queue, encoded)
}

// A querier runs a statement that returns one row.
type querier func(ctx context.Context, statement string, args ...any) Row

func newQuerier[R Row](query func(context.Context, string, ...any) R) querier {
	return func(ctx context.Context, statement string, args ...any) Row { return query(ctx, statement, args...) }
}

// sqlState returns the SQLSTATE of a driver's error, or "".
func sqlState(err error) string {
	var coded interface{ SQLState() string }
	if !errors.As(err, &coded) {
		return ""
	}
	return coded.SQLState()
}

// call runs a statement that takes a queue and JSON text, and decodes the JSON text that it returns.
func (q querier) call(ctx context.Context, statement, queue string, argument, result any) error {
	encoded, err := encodeJSON(argument)
	if err != nil {
		return err
	}
	var text string
	if err := q(ctx, statement, queue, string(encoded)).Scan(&text); err != nil {
		return err
	}
	return json.Unmarshal([]byte(text), result)
}

func (q querier) push(ctx context.Context, queue string, items []rest.PushItem) (pushed []Pushed, err error) {
	feature := ""
	for _, item := range items {
		feature = cmp.Or(feature, recentFeature(item.Headers))
	}
	if err := q.requireFeature(ctx, feature); err != nil {
		return nil, err
	}
	if len(items) == 1 {
		pushed, err = q.pushOne(ctx, queue, items[0])
	} else {
		pushed, err = q.pushMany(ctx, queue, items)
	}
	for i, p := range pushed {
		pushed[i].Reference = reference(queue, p.Partition, p.TransactionID, strconv.FormatInt(p.Offset, 10))
	}
	return pushed, err
}

func (q querier) pushOne(ctx context.Context, queue string, item rest.PushItem) ([]Pushed, error) {
	statement := pushOneStatement
	args := []any{queue, string(item.Payload), partitionOf(item), item.TransactionID, item.Key}
	if item.Headers != nil {
		statement, args = pushOneHeadersStatement, append(args, headersOf(item))
	}
	var p Pushed
	if err := q(ctx, statement, args...).Scan(&p.Status, &p.MessageID, &p.TransactionID, &p.Partition, &p.Offset); err != nil {
		return nil, err
	}
	return []Pushed{p}, nil
}

func (q querier) pushMany(ctx context.Context, queue string, items []rest.PushItem) (pushed []Pushed, err error) {
	columns, statement := map[string][]*string{}, pushStatement
	for _, item := range items {
		columns["payloads"] = append(columns["payloads"], new(string(item.Payload)))
		columns["partitions"] = append(columns["partitions"], partitionOf(item))
		columns["ids"] = append(columns["ids"], item.TransactionID)
		columns["keys"] = append(columns["keys"], item.Key)
		columns["headers"] = append(columns["headers"], headersOf(item))
		if item.Headers != nil {
			statement = pushHeadersStatement
		}
	}
	err = q.call(ctx, statement, queue, columns, &pushed)
	return pushed, err
}

func partitionOf(item rest.PushItem) *string { return cmp.Or(item.Partition, new("Default")) }

// headersOf returns an item's headers as JSON text, or nil.
func headersOf(item rest.PushItem) *string {
	if item.Headers == nil {
		return nil
	}
	headers, _ := json.Marshal(item.Headers) // strings can always be encoded
	return new(string(headers))
}
