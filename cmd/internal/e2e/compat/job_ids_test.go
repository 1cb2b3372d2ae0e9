package compat

import (
	"fmt"
	"os"
	"slices"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

// idProducer enqueues a job with each of its arguments as id, over HTTP or in a transaction.
const idProducer = `
import os, sys, psycopg
from regent import Regent
url, token, queue, *ids = sys.argv[1:]
task = Regent(url, token=token).task(queue)(lambda n: n)
with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as database:
    for n, id in enumerate(ids):
        with database.transaction():
            task.using(id=id, within=database if n % 2 else None).enqueue(1)
`

// idWay stores a job of the task ids.
type idWay func(id string)

func (in *installation) sqlIDWays() (ways []idWay) {
	for _, query := range []string{
		`SELECT queen.enqueue_v2('ids', '1', jsonb_build_object('transactionId', $1::text))`,
		`SELECT queen.enqueue_many_v1('ids', '{1,2}', jsonb_build_array(NULL, jsonb_build_object('transactionId', $1::text)))`,
		`SELECT queen.push_v1('ids', '1', 'Default', $1)`,
	} {
		session := in.session(in.t)
		ways = append(ways, func(id string) { session.exec(query, id) })
	}
	return ways
}

func (in *installation) httpIDWays() (ways []idWay) {
	for _, call := range [][2]string{
		{"/push", `{"items":[{"queue":"ids","payload":1,"transactionId":%q}]}`},
		{"/enqueue", `{"queue":"ids","jobs":[{"payload":1,"transactionId":%q,"expiresMs":3600000}]}`},
		{"/jobs", `{"queue":"ids","jobs":[{"payload":1,"transactionId":%q,"delayMs":0}]}`},
		{"/transaction", `{"operations":[{"type":"push","items":[{"queue":"ids","payload":1,"transactionId":%q}]}]}`},
	} {
		ways = append(ways, func(id string) { in.request("POST", call[0], fmt.Sprintf(call[1], id)) })
	}
	return ways
}

// raceIDs stores each id in all ways at once, and requires one job for each.
func (in *installation) raceIDs(ids []string, ways []idWay, meanwhile ...func()) {
	in.t.Helper()
	var others sync.WaitGroup
	for _, run := range meanwhile {
		others.Go(run)
	}
	for _, id := range ids {
		var race sync.WaitGroup
		for _, way := range ways {
			race.Go(func() { way(id) })
		}
		race.Wait()
	}
	others.Wait()
	in.awaitRow("the timers to fire", `SELECT WHERE NOT EXISTS (SELECT FROM queen.log_timers)`)
	require.Empty(in.t, in.query(`
		SELECT format('%s has %s jobs', i, count(m.id)) FROM unnest($1::text[]) i
		LEFT JOIN (SELECT unnest(transaction_ids) AS id FROM queen.log_segments) m ON m.id = i GROUP BY i HAVING count(m.id) <> 1`, ids))
}

func newIDs(prefix string) []string {
	ids := make([]string, 12)
	for i := range ids {
		ids[i] = fmt.Sprint(prefix, "-", i)
	}
	return ids
}

// In release 7, the id of a job selected its partition. An upgrade must forget none of these ids.
func TestAnIDGivesOneJobAcrossTheUpgrade(t *testing.T) {
	t.Parallel()
	released := releases[7-1]
	in := install(t, released)
	stop := in.serve(released)
	in.exec(`SELECT queen.define_job_queue_v1('ids', '{}')`)
	ways := append(in.sqlIDWays(), in.httpIDWays()...)
	in.raceIDs(newIDs("before"), ways)
	stop()
	in.run(current, "", "migrate", "up")
	in.serve(current)

	script := source{t.TempDir(), "ids.py"}
	require.NoError(t, os.WriteFile(script.path(), []byte(idProducer), 0o644))
	producer := preparePython(t, current, script)[0]
	race := func(ids ...[]string) {
		all := slices.Concat(ids...)
		in.raceIDs(all, ways, func() { in.runScript(producer, current, "ids", all...) })
	}
	race(newIDs("before"), newIDs("hashed"))

	// The window of the ids from before the upgrade has passed.
	in.exec(`UPDATE queen.schema_functions SET applied_at = applied_at - interval '2 hours'`)
	race(newIDs("hashed"), newIDs("pooled"))

	in.exec(`BEGIN`)
	in.exec(`SELECT queen.enqueue_many_v2('ids', array_agg('1'::json), jsonb_agg(jsonb_build_object('transactionId', i))) FROM unnest($1::text[]) i`, newIDs("open"))
	in.session(t).raceIDs(newIDs("beside"), ways)
	in.exec(`COMMIT`)
	in.run(current, "", "verify")
}
