package regent

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"regent.local/regent/api/sdk/go/rest"
)

// pushManyStatement takes and returns JSON text, because database/sql has no array types.
const pushManyStatement = `
SELECT coalesce(json_agg(pushed ORDER BY pushed.item), '[]')::text
FROM json_to_record($2::text::json) AS i (payloads text[], partitions text[], ids text[], keys text[], headers text[]),
     queen.push_many_v2($1, i.payloads::json[], i.partitions, i.ids, i.keys, i.headers::jsonb[]) AS p,
     LATERAL (SELECT p.item, p.status, p.message_id, p.transaction_id, p.partition, coalesce(p."offset", -1) AS "offset") AS pushed`

// pushOneStatement needs no arrays, which saves PostgreSQL a fifth of its work.
const pushOneStatement = `
SELECT status, message_id::text, transaction_id, partition, coalesce("offset", -1)
FROM queen.push_v2($1, $2::text::json, $3, $4, $5, $6::text::jsonb)`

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
	// Offset is the message's position in the partition, or -1 for a job that is still scheduled.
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

// lacksFunction reports whether a statement has failed for a missing schema or function.
func lacksFunction(err error) bool { return sqlState(err) == "3F000" || sqlState(err) == "42883" }

// explaining returns a querier whose errors say what to do about a missing schema or function.
func (q querier) explaining() querier {
	return func(ctx context.Context, statement string, args ...any) Row {
		return explainedRow{q(ctx, statement, args...)}
	}
}

type explainedRow struct{ Row }

func (r explainedRow) Scan(dest ...any) error {
	err := r.Row.Scan(dest...)
	if lacksFunction(err) {
		return fmt.Errorf("%w: %w", unsupported(`the schema of the database is missing or too old; install or upgrade it with "regent migrate up"`), err)
	}
	return err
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
	q = q.unlessEncrypted("message", queue)
	if len(items) == 1 {
		pushed, err = q.pushOne(ctx, queue, items[0])
	} else {
		pushed, err = q.pushMany(ctx, queue, items)
	}
	for i, p := range pushed {
		var position string
		if p.Offset >= 0 {
			position = strconv.FormatInt(p.Offset, 10)
		}
		pushed[i].Reference = reference(queue, p.Partition, p.TransactionID, position)
	}
	return pushed, err
}

func (q querier) pushOne(ctx context.Context, queue string, item rest.PushItem) ([]Pushed, error) {
	var p Pushed
	row := q(ctx, pushOneStatement, queue, string(item.Payload), partitionOf(item), item.TransactionID, item.Key, headersOf(item))
	if err := row.Scan(&p.Status, &p.MessageID, &p.TransactionID, &p.Partition, &p.Offset); err != nil {
		return nil, err
	}
	return []Pushed{p}, nil
}

func (q querier) pushMany(ctx context.Context, queue string, items []rest.PushItem) (pushed []Pushed, err error) {
	columns := map[string][]*string{}
	for _, item := range items {
		columns["payloads"] = append(columns["payloads"], new(string(item.Payload)))
		columns["partitions"] = append(columns["partitions"], partitionOf(item))
		columns["ids"] = append(columns["ids"], item.TransactionID)
		columns["keys"] = append(columns["keys"], item.Key)
		columns["headers"] = append(columns["headers"], headersOf(item))
	}
	if !slices.ContainsFunc(items, func(item rest.PushItem) bool { return item.Headers != nil }) {
		delete(columns, "headers") // which costs the database less
	}
	err = q.call(ctx, pushManyStatement, queue, columns, &pushed)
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
