package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/spf13/cobra"

	"regent.local/regent/cmd/benchkit"
)

const (
	bareGet = `SELECT value FROM plain_kv WHERE namespace = 'bench' AND key = $1`
	barePut = `INSERT INTO plain_kv VALUES ('bench', $1, $2) ON CONFLICT (namespace, key) DO UPDATE SET value = EXCLUDED.value`
)

// kvStatements holds Regent's statement and the bare one of each workload. $1 is the key and $2 the value.
var kvStatements = map[string][2]string{
	"get":       {`SELECT value FROM queen.kv_get_v1('bench', $1)`, bareGet},
	"put":       {`SELECT version FROM queen.kv_put_v1('bench', $1, $2)`, barePut},
	"apply-get": {`SELECT queen.kv_apply_v1(format('[{"op":"get","ns":"bench","key":"%s"}]', $1::text)::jsonb)`, bareGet},
	"apply-put": {`SELECT queen.kv_apply_v1(
		format('[{"op":"put","ns":"bench","key":"%s","value":%s,"forever":true}]', $1::text, $2::text)::jsonb)`, barePut},
}

func newKVCmd() *cobra.Command {
	kinds := map[string]benchkit.Kind{}
	for op := range kvStatements {
		kinds[op] = benchkit.Comparison
	}
	k := &kvTarget{}
	m := newMeasurement("kv", "Compare a key-value call with a bare statement, over --size keys (default 50,000)", k.start, kinds)
	m.addTreeFlag(&k.tree)
	return m.Command
}

// kvTarget calls each statement on one connection, with a random existing key and one transaction per call.
type kvTarget struct {
	benchkit.Target      // it has no producers or consumers
	tree, dsn, op, value string
	keys                 int
}

func (k *kvTarget) start(ctx context.Context, dsn string, o benchkit.Options) (benchkit.Target, error) {
	k.dsn, k.op, k.value, k.keys = dsn, o.Op, strconv.Quote(strings.Repeat("x", o.Payload-2)), cmp.Or(o.Size, 50_000)
	if err := migrate(ctx, k.tree, dsn); err != nil {
		return nil, err
	}
	conn, err := pgx.Connect(ctx, dsn)
	if err != nil {
		return nil, err
	}
	_, err = conn.Exec(ctx, fmt.Sprintf(`
		INSERT INTO queen.kv (namespace, key, value) SELECT 'bench', n, '%s' FROM generate_series(1, %d) n;
		CREATE TABLE plain_kv WITH (fillfactor = 90) AS SELECT namespace, key, value FROM queen.kv;
		ALTER TABLE plain_kv ADD PRIMARY KEY (namespace, key)`, k.value, k.keys))
	return k, errors.Join(err, conn.Close(ctx))
}

func (k *kvTarget) Close() {}

func (k *kvTarget) Sides(ctx context.Context) (sides []benchkit.Side, err error) {
	for _, statement := range kvStatements[k.op] {
		conn, err := pgx.Connect(ctx, k.dsn)
		if err != nil {
			return nil, err
		}
		sides = append(sides, benchkit.Side{Conn: conn, Do: func(ctx context.Context) (int, error) { return k.call(ctx, conn, statement) }})
	}
	return sides, nil
}

// call executes a statement 200 times and returns the number of rows that it read or wrote.
func (k *kvTarget) call(ctx context.Context, conn *pgx.Conn, statement string) (rows int, err error) {
	for range 200 {
		args := []any{strconv.Itoa(1 + rand.IntN(k.keys))}
		if strings.HasSuffix(k.op, "put") {
			args = append(args, k.value)
		}
		tag, err := conn.Exec(ctx, statement, args...)
		if err != nil {
			return 0, err
		}
		rows += int(tag.RowsAffected())
	}
	return rows, nil
}
