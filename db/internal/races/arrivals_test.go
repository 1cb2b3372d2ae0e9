package races

import (
	"context"
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/internal/enginetest"
)

const (
	// arrive enqueues the payload $1 with the options $2.
	arrive       = `SELECT reference FROM queen.enqueue_v2('q', to_json($1::integer), nullif($2::jsonb, '{}'), '{}')`
	moveArrivals = `SELECT worked FROM queen.log_move_arrivals_step_v1()`
	// narrowBounds needs two transactions, because each call keeps the positions since the previous one.
	narrowBounds = `DO $$ BEGIN PERFORM queen._narrow_positions(true); COMMIT; PERFORM queen._narrow_positions(true); END $$`
	popPayloads  = `SELECT payload::text::integer FROM queen.pop_v1('q', 5000, p_max_partitions => 0) ORDER BY 1`
	withKey      = `{"partition": "a"}`
)

func arrival(r enginetest.Race, payload int, options string) (reference string) {
	return enginetest.Scalar[string](r.T, r.DB, arrive, payload, options)
}

func stateOfJob(r enginetest.Race, reference any) string {
	return enginetest.Scalar[string](r.T, r.DB, `SELECT state FROM queen.get_job_v2($1)`, reference)
}

func TestArrivalsWaitForNoTransaction(t *testing.T) {
	r := enginetest.NewRace(t, defineTask)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, arrive, 1, withKey)
	r.A.Exec(t, arrive, 2, `{}`)
	b := r.Impatient(enginetest.Begin)
	b.Exec(t, arrive, 3, withKey)
	b.Exec(t, arrive, 4, `{}`)
	b.Exec(t, enginetest.Commit)
	r.Wants(r.B, popPayloads, int32(3), int32(4))
	r.A.Exec(t, enginetest.Commit)
	r.Wants(r.B, popPayloads, int32(1), int32(2))
	r.Check()
}

func TestPlainEnqueuesDoNotFailUnderSerializable(t *testing.T) {
	r := enginetest.NewRace(t, defineTask)
	const clients, rounds = 8, 15
	enginetest.RunStress(t, r.DB, clients, rounds, func(conn *pgx.Conn, client int) error {
		ctx := context.Background()
		if client == 0 {
			_, err := conn.Exec(ctx, moveArrivals)
			return err
		}
		return pgx.BeginTxFunc(ctx, conn, pgx.TxOptions{IsoLevel: pgx.Serializable}, func(tx pgx.Tx) error {
			for _, options := range []string{`{}`, withKey, `{"priority": "high", "headers": {"a": "b"}}`} {
				if _, err := tx.Exec(ctx, arrive, client, options); err != nil {
					return err
				}
			}
			return nil
		})
	})
	require.Equal(t, 3*(clients-1)*rounds, enginetest.Scalar[int](t, r.DB, `SELECT (queen.count_jobs_v1('q') ->> 'pending')::integer`))
}

func TestAnOpenCancellationOrSignalHoldsOnlyItsOwnArrival(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ call, end, state string }{
		"cancel":                {`SELECT queen.cancel_job_v2($1)`, enginetest.Commit, "canceled"},
		"cancel, rolled back":   {`SELECT queen.cancel_job_v2($1)`, enginetest.RollBack, "running"},
		"a signal":              {`SELECT queen.signal_job_v1($1, 'go')`, enginetest.Commit, "running"},
		"a signal, rolled back": {`SELECT queen.signal_job_v1($1, 'go')`, enginetest.RollBack, "running"},
	} {
		for _, options := range []string{`{}`, withKey} {
			t.Run(name+options, func(t *testing.T) {
				r := enginetest.NewRace(t, defineTask)
				held := arrival(r, 1, options)
				arrival(r, 2, options)
				r.A.Exec(t, enginetest.Begin)
				r.A.Exec(t, c.call, held)
				r.Wants(r.B, popPayloads, int32(2))
				r.Exec(`SELECT queen.push_v1('q', '3', coalesce($1::jsonb ->> 'partition', 'Default'))`, options)
				r.Wants(r.B, popPayloads, int32(3))
				r.Wants(r.B, moveArrivals, int32(1)) // maintenance must not rest
				r.Exec(narrowBounds)
				r.A.Exec(t, c.end)
				r.Exec(popPayloads)
				require.Equal(t, c.state, stateOfJob(r, held))
				require.Equal(t, name == "a signal", enginetest.Scalar[bool](t, r.DB,
					`SELECT json_array_length(queen.get_journal_v1($1) -> 'entries') = 1`, held))
				require.Zero(t, enginetest.Scalar[int](t, r.DB, `SELECT count(*) FROM queen.arrivals`))
				r.Check()
			})
		}
	}
}

func TestACancellationOrSignalFollowsAnArrivalThatIsBeingMoved(t *testing.T) {
	t.Parallel()
	for _, end := range []string{enginetest.Commit, enginetest.RollBack} {
		t.Run(end, func(t *testing.T) {
			r := enginetest.NewRace(t, defineTask)
			during := func(call string) (reference string) {
				reference = arrival(r, 1, `{}`)
				r.A.Exec(t, enginetest.Begin)
				r.A.Exec(t, moveArrivals)
				r.Blocked(r.B, call, reference)
				r.A.Exec(t, end)
				r.Done(r.B)
				r.Exec(popPayloads)
				return reference
			}
			require.Equal(t, "canceled", stateOfJob(r, during(`SELECT queen.cancel_job_v2($1)`)))
			require.Equal(t, "canceled", stateOfJob(r, during(`SELECT queen.cancel_jobs_step_v1('{"queue": "q", "state": "pending"}'), $1::text`)))
			signaled := during(`SELECT queen.signal_job_v1($1, 'go', '7')`)
			require.Equal(t, "running", stateOfJob(r, signaled))
			require.Equal(t, "7", enginetest.Scalar[string](t, r.DB, `SELECT queen.get_journal_v1($1) #>> '{entries,0,value}'`, signaled))
			r.Check()
		})
	}
}

// A pop tests for cancellations once, and can reach the partition of a moved job afterward.
func TestTheMoveOfACanceledArrivalMakesPopsTestAgain(t *testing.T) {
	r := enginetest.NewRace(t, defineTask)
	const mark = `SELECT queen._cancellation_mark(id) FROM queen.queues`
	r.Exec(`SELECT queen.cancel_job_v2($1)`, arrival(r, 1, `{}`))
	before := enginetest.Scalar[int64](t, r.DB, mark)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, moveArrivals)
	r.Wants(r.B, mark, int64(-1))
	require.Greater(t, enginetest.Scalar[int64](t, r.DB, `SELECT coalesce(pg_sequence_last_value('queen.cancellation_count'), 0)`), max(before, 0))
}

func TestACancellationByFilterWaitsForTheKeyOfAnArrival(t *testing.T) {
	r := enginetest.NewRace(t, defineTask, `SELECT queen.push_v1('q', '0', 'a'); `+completeJobs)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, arrive, 0, `{"partition": "a", "transactionId": "holds its key"}`)
	reference := arrival(r, 1, withKey)
	r.Blocked(r.B, `SELECT queen.cancel_jobs_step_v1('{"queue": "q", "state": "pending"}')`)
	r.A.Exec(t, enginetest.RollBack)
	r.Done(r.B)
	require.Equal(t, "canceled", stateOfJob(r, reference))
}

// The procedure calls the step in a subtransaction, whose rows have another xmin.
func TestMaintenanceWithoutAServerNarrowsTheBoundsOfArrivals(t *testing.T) {
	r := enginetest.NewRace(t, defineTask)
	r.Exec(`CALL queen.run_maintenance_v1()`)
	r.Wants(r.B, `SELECT queen._possible_positions() <> queen._all_positions()`, true)
}

func TestASignalFromAnOldSnapshotIsNotLost(t *testing.T) {
	r := enginetest.NewRace(t, defineTask)
	reference := arrival(r, 1, `{}`)
	r.A.Exec(t, repeatableRead)
	r.Wants(r.A, `SELECT state FROM queen.jobs`, "pending")
	r.Exec(moveArrivals)
	r.Exec(narrowBounds)
	r.Wants(r.A, `SELECT state FROM queen.jobs`, "pending")
	r.A.Go(`SELECT queen.signal_job_v1($1, 'go')`, reference)
	r.Fails(r.A, "40001")
}

func TestNarrowedBoundsStrandNoArrival(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(r enginetest.Race){
		"an open enqueue": func(r enginetest.Race) {
			r.A.Exec(r.T, enginetest.Begin)
			r.A.Exec(r.T, `SELECT pg_current_xact_id()`)
			r.Exec(narrowBounds)
			r.A.Exec(r.T, `SAVEPOINT s`)
			r.A.Exec(r.T, arrive, 1, `{}`)
			r.Exec(narrowBounds)
			r.A.Exec(r.T, enginetest.Commit)
		},
		"a prepared enqueue": func(r enginetest.Race) {
			name := enginetest.Scalar[string](r.T, r.DB, `SELECT quote_literal(current_database())`)
			r.A.Exec(r.T, enginetest.Begin)
			r.A.Exec(r.T, arrive, 1, `{}`)
			r.A.Exec(r.T, `PREPARE TRANSACTION `+name)
			r.Exec(narrowBounds)
			r.A.Exec(r.T, `COMMIT PREPARED `+name)
		},
		"an enqueue after a step in the same transaction": func(r enginetest.Race) {
			r.A.Exec(r.T, enginetest.Begin)
			r.A.Exec(r.T, `SELECT pg_current_xact_id()`)
			r.Exec(narrowBounds)
			r.A.Exec(r.T, `SELECT queen._narrow_positions(true)`)
			r.A.Exec(r.T, arrive, 1, `{}`)
			r.A.Exec(r.T, enginetest.Commit)
		},
		"a move that is rolled back": func(r enginetest.Race) {
			arrival(r, 1, `{}`)
			r.A.Exec(r.T, enginetest.Begin)
			r.A.Exec(r.T, popPayloads)
			r.Exec(narrowBounds)
			r.A.Exec(r.T, `SELECT queen._narrow_positions(true)`)
			r.A.Exec(r.T, enginetest.RollBack)
		},
		"more remaining arrivals than are listed": func(r enginetest.Race) {
			r.Exec(`SELECT queen.define_job_queue_v1('other', '{}')`)
			r.Exec(`SELECT queen.enqueue_v2('other', to_json(n)) FROM generate_series(1, 150) n`)
			arrival(r, 1, `{}`)
		},
		"bounds from another cluster": func(r enginetest.Race) {
			r.Exec(`INSERT INTO queen.arrival_bounds VALUES ('4000000000', '4000000000', '{[262144000000000, 4611686018427387904)}')`)
			arrival(r, 1, `{}`)
		},
		"arrivals from a younger cluster": func(r enginetest.Race) {
			r.Exec(narrowBounds)
			arrival(r, 1, `{}`)
			r.Exec(`UPDATE queen.arrivals SET xid = '3', position = 3 * 65536; SELECT queen.repair_sequences_v1()`)
		},
		"arrivals from an older cluster": func(r enginetest.Race) {
			arrival(r, 1, `{}`)
			r.Exec(`UPDATE queen.arrivals SET xid = '9000000000', position = 9000000000 * 65536`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := enginetest.NewRace(t, defineTask)
			r.Exec(narrowBounds)
			prepare(r)
			r.Exec(narrowBounds)
			r.Wants(r.B, `SELECT state FROM queen.jobs WHERE task = 'q'`, "pending")
			r.Exec(moveArrivals)
			r.Wants(r.B, `SELECT FROM queen.arrivals`)
			r.Wants(r.B, popPayloads, int32(1))
			r.Wants(r.B, `SELECT count(*) FROM queen.arrival_bounds`, int64(1))
		})
	}
}

// A job that is moved late has an old timestamp, and a search passes over the partitions that were last written below the watermark.
func TestNoWatermarkPassesAnArrival(t *testing.T) {
	for name, advance := range map[string]string{
		"advanced": `SELECT queen._advance_watermark(id, '__QUEUE_MODE__') FROM queen.queues`,
		"started":  `SELECT queen._start_watermark(id, '__QUEUE_MODE__', queen._quiet_mark()) FROM queen.queues`,
	} {
		t.Run(name, func(t *testing.T) {
			r := enginetest.NewRace(t, defineTask)
			r.Wants(r.A, popPayloads)
			arrival(r, 1, withKey)
			for _, statement := range []string{
				// A partition that the move creates would count as written now.
				`INSERT INTO queen.log_partitions (queue_id, name, last_write_at)
					SELECT id, 'a', date_trunc('second', now()) - interval '2 hours' FROM queen.queues`,
				`DELETE FROM queen.consumer_watermarks`,
				`UPDATE queen.arrivals SET began_at = began_at - interval '1 hour', enqueued_at = enqueued_at - interval '1 hour'`,
				`INSERT INTO queen.clock_marks (marked_at, xid) VALUES (now(), '3')`,
				advance,
			} {
				r.A.Exec(t, statement)
			}
			r.Wants(r.A, popPayloads, int32(1))
		})
	}
}

func TestTheArrivalsOfABusyKeyHoldUpNoOthers(t *testing.T) {
	t.Parallel()
	for name, before := range map[string]string{"new": `SELECT`, "existing": `SELECT queen.push_v1('q', '0', 'a'); ` + completeJobs} {
		t.Run(name, func(t *testing.T) {
			r := enginetest.NewRace(t, defineTask, before)
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, arrive, 0, `{"partition": "a", "transactionId": "holds its key"}`)
			r.Exec(`SELECT queen.enqueue_v2('q', '1', $1, '{}') FROM generate_series(1, 1100) n WHERE n > 0`, withKey)
			arrival(r, 2, `{"partition": "b"}`)
			arrival(r, 3, `{}`)
			arrival(r, 1, withKey)
			arrival(r, 4, `{"partition": "c"}`)
			r.Wants(r.B, popPayloads, int32(2), int32(3), int32(4))
			r.Wants(r.B, `SELECT done FROM queen.log_move_arrivals_step_v1()`, true)
			r.A.Exec(t, enginetest.RollBack)
			r.Wants(r.B, `SELECT done FROM queen.log_move_arrivals_step_v1()`, false)
			r.Wants(r.B, moveArrivals, int32(101))
			r.Check()
		})
	}
}

func TestAPopInAnOpenTransactionHoldsUpNoLaterArrival(t *testing.T) {
	r := enginetest.NewRace(t, defineTask, popPayloads)
	arrival(r, 1, `{}`)
	r.A.Exec(t, enginetest.Begin)
	r.Wants(r.A, popPayloads, int32(1))
	arrival(r, 2, `{}`)
	r.Wants(r.B, popPayloads, int32(2))
}

func TestAnArrivalThatCommitsAfterItsQueueHasChanged(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ change, state string }{
		"deleted":       {`SELECT queen.delete_queue_v1('q')`, "unknown"},
		"reclaimed":     {`SELECT queen.delete_queue_v1('q'); SELECT queen.log_reclaim_step_v1(10000); SELECT queen.log_reclaim_step_v1(10000)`, "unknown"},
		"created again": {`SELECT queen.delete_queue_v1('q'); ` + defineTask, "unknown"},
		"encrypted":     {`SELECT queen.configure_queue_v1('q', '{"encryptionEnabled": true}')`, "running"},
		"ordered":       {`SELECT queen.define_job_queue_v1('q', '{"ordered": true}')`, "running"},
		"detached":      {`SELECT queen.detach_task_v1('q')`, "running"},
		"numbered":      {`SELECT queen.detach_task_v1('q'); SELECT queen.configure_queue_v1('q', '{"ordered": true, "numberedPartitions": 2}')`, "running"},
	} {
		for _, options := range []string{`{}`, withKey, `{"priority": "low"}`} {
			t.Run(name+options, func(t *testing.T) {
				r := enginetest.NewRace(t, defineTask)
				r.A.Exec(t, enginetest.Begin)
				r.A.Exec(t, arrive, 1, options)
				reference := r.A.Rows()[0][0]
				r.Exec(c.change)
				queues := enginetest.Scalar[int](t, r.DB, `SELECT count(*) FROM queen.queues`)
				r.A.Exec(t, enginetest.Commit)
				r.Wants(r.B, moveArrivals, int32(1))
				r.Wants(r.B, `SELECT FROM queen.arrivals`)
				require.Equal(t, queues, enginetest.Scalar[int](t, r.DB, `SELECT count(*) FROM queen.queues`))
				r.Exec(popPayloads)
				require.Equal(t, c.state, stateOfJob(r, reference))
				r.Check()
			})
		}
	}
}

func TestOrderBeginsAfterTheArrivalsOfAKey(t *testing.T) {
	r := enginetest.NewRace(t, defineTask)
	arrival(r, 1, withKey)
	r.Exec(`SELECT queen.define_job_queue_v1('q', '{"ordered": true}')`)
	arrival(r, 2, withKey)
	r.Wants(r.B, `SELECT payload::text::integer FROM queen.pop_v1('q', 10)`, int32(1), int32(2))
}

func TestEachArrivalIsDeliveredOnceAmongRollbacks(t *testing.T) {
	r := enginetest.NewRace(t, defineTask, `CREATE TABLE accepted (n serial); CREATE TABLE received (n integer PRIMARY KEY)`)
	const receive = `WITH m AS MATERIALIZED (SELECT * FROM queen.pop_v1('q', 20, p_max_partitions => 0))
		INSERT INTO received SELECT payload::text::integer FROM m`
	steps := make([]int, 6)
	enginetest.RunStress(t, r.DB, len(steps), enginetest.Sized(60, 2000), func(conn *pgx.Conn, client int) error {
		steps[client]++
		statement := []string{
			fmt.Sprintf(`WITH a AS (INSERT INTO accepted DEFAULT VALUES RETURNING n)
				SELECT queen.enqueue_v2('q', to_json(n), CASE WHEN n %% 3 = 0 THEN jsonb_build_object('partition', 'k' || n %% %d) END) FROM a`, 5+client),
			receive,
			moveArrivals + `; SELECT queen._narrow_positions(true)`,
		}[max(client-3, 0)]
		end := enginetest.Commit
		if (steps[client]+client)%4 == 0 {
			end = enginetest.RollBack
		}
		_, err := conn.Exec(context.Background(), "BEGIN; "+statement+"; SELECT pg_sleep(random() / 500); "+end)
		return err
	})
	for {
		tag, err := r.DB.Pool.Exec(t.Context(), receive)
		require.NoError(t, err)
		if tag.RowsAffected() == 0 {
			break
		}
	}
	require.Equal(t, enginetest.Column[int](t, r.DB, `SELECT n FROM accepted ORDER BY 1`), enginetest.Column[int](t, r.DB, `SELECT n FROM received ORDER BY 1`))
	r.Check()
}
