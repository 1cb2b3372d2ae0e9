package compat

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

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
func TestEarlierIDsGiveOneJobAcrossTheUpgrade(t *testing.T) {
	useEarlierReleases(t)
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

// duplicateWay stores the job with a number, as its id in the task ids or as its payload in the unique task keys.
type duplicateWay func(n int) error

func (in *installation) duplicateWays() (ways []duplicateWay) {
	for _, query := range []string{
		`SELECT queen.enqueue_v2('ids', to_json($1::int), jsonb_build_object('transactionId', $1::int::text))`,
		`SELECT queen.enqueue_v2('keys', to_json($1::int))`,
	} {
		conn := connect(in.t, in.dsn)
		ways = append(ways, func(n int) error {
			_, err := conn.Exec(in.t.Context(), query, n)
			return err
		})
	}
	for _, call := range [][2]string{
		{"/push", `{"items":[{"queue":"ids","payload":%d,"transactionId":"%[1]d"}]}`},
		{"/enqueue", `{"queue":"ids","jobs":[{"payload":%d,"transactionId":"%[1]d"}]}`},
		{"/enqueue", `{"queue":"keys","jobs":[{"payload":%d}]}`},
	} {
		ways = append(ways, func(n int) error {
			req, _ := http.NewRequest("POST", in.url()+"/api/v1"+call[0], strings.NewReader(fmt.Sprintf(call[1], n)))
			req.Header.Set("Authorization", "Bearer "+in.token)
			res, err := http.DefaultClient.Do(req)
			if err != nil {
				return err
			}
			defer res.Body.Close()
			if text, _ := io.ReadAll(res.Body); res.StatusCode >= 300 {
				return fmt.Errorf("%s: %s", call[0], text)
			}
			return nil
		})
	}
	return ways
}

// Producers race for new ids and unique keys, and repeat earlier ones, while the schema is upgraded and then while the servers
// of both releases run.
func TestDuplicatesAreRacedDuringARollingUpgrade(t *testing.T) {
	t.Parallel()
	in := install(t, latest)
	in.serve(latest)
	in.exec(`SELECT queen.define_job_queue_v1('ids', '{"jobs": {}}'), queen.define_job_queue_v1('keys', '{"jobs": {"unique": true}}')`)
	ways, rounds := in.duplicateWays(), 0
	// race stores a number in all ways at once, and returns the errors.
	race := func(n int) []error {
		errs := make([]error, len(ways))
		var all sync.WaitGroup
		for i, way := range ways {
			all.Go(func() { errs[i] = way(n) })
		}
		all.Wait()
		return slices.DeleteFunc(errs, func(err error) bool { return err == nil })
	}
	for ; rounds < 10; rounds++ {
		require.Empty(t, race(rounds))
	}

	var migrated atomic.Bool
	var upgrade sync.WaitGroup
	var out []byte
	var err error
	upgrade.Go(func() {
		out, err = in.command(current, "migrate", "up").CombinedOutput()
		migrated.Store(true)
	})
	// A call may fail while the functions are replaced. Every number is stored again below.
	for ; !migrated.Load(); rounds++ {
		race(rounds)
		race(rounds / 2)
		time.Sleep(20 * time.Millisecond)
	}
	upgrade.Wait()
	require.NoError(t, err, "%s", out)

	second := newInstallation(t, in.dsn)
	second.token = in.token
	second.serve(current)
	ways = append(ways, second.duplicateWays()...)
	rounds += 10
	for n := range rounds {
		require.Empty(t, race(n))
	}
	in.awaitEmptySpool()
	in.awaitRow("the timers to fire", `SELECT WHERE NOT EXISTS (SELECT FROM queen.log_timers)`)
	require.Empty(t, in.query(`
		SELECT format('%s has %s jobs for %s', q, count(j.task), n)
		FROM unnest('{ids,keys}'::text[]) q CROSS JOIN generate_series(0, $1::int - 1) n
		LEFT JOIN queen.jobs j ON j.task = q AND j.payload::text = n::text GROUP BY q, n HAVING count(j.task) <> 1`, rounds))
	in.run(current, "", "verify")
}
