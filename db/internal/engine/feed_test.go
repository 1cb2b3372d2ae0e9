package engine

import (
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

const (
	createTopic = `SELECT queen.configure_queue_v1('topic', '{"numberedPartitions": 4}')`
	startFeed   = `SELECT queen.configure_queue_v1('q', '{"feedQueue": "topic"}')`
	runFeed     = `SELECT s.copied FROM queen.log_list_feeds_v1() f, queen.log_feed_step_v1(f.queue_id) s`
	// storedMessages lists the messages of a queue by customer, which is the key of a copy, and then by offset.
	storedMessages = `SELECT format('%s %s', coalesce(m.key, p.name), m.payload)
		FROM queen.queues q JOIN queen.log_partitions p ON p.queue_id = q.id, queen.read_v2(q.name, p.name, 0, 10000) m
		WHERE q.name = $1 ORDER BY coalesce(m.key, p.name) COLLATE "C", p.name, m."offset"`
)

// Producers commit out of order or roll back, and hold partitions of the target. Two feeders run steps of random size,
// and some of their transactions are rolled back or lose their backend.
//
//test:slow
func TestFeedCopiesOnceAndInOrder(t *testing.T) {
	t.Parallel()
	enginetest.ForSeeds(t, enginetest.Sized(2, 20), func(t *testing.T, seed uint64) {
		d := dbtest.Reused(t)
		_, err := d.Pool.Exec(t.Context(), createTopic+";"+startFeed)
		require.NoError(t, err)
		source := enginetest.Scalar[uuid.UUID](t, d, `SELECT queue_id FROM queen.log_list_feeds_v1()`)
		var producers, feeders errgroup.Group
		var produced atomic.Bool
		for client := range uint64(3) {
			producers.Go(func() error { return produceForFeed(t, d, client, rand.New(rand.NewPCG(seed, client))) })
		}
		for client := range uint64(2) {
			random := rand.New(rand.NewPCG(seed, 10+client))
			feeders.Go(func() (err error) {
				for err == nil && !produced.Load() {
					err = unreliableFeedStep(t, d, source, random)
				}
				return err
			})
		}
		err = producers.Wait()
		produced.Store(true)
		require.NoError(t, feeders.Wait())
		require.NoError(t, err)

		want := enginetest.Column[string](t, d, storedMessages, "q")
		for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); {
			if enginetest.Scalar[int32](t, d, runFeed) == 0 && len(enginetest.Column[string](t, d, storedMessages, "topic")) >= len(want) {
				break
			}
		}
		require.Zero(t, enginetest.Scalar[int32](t, d, runFeed))
		require.Equal(t, want, enginetest.Column[string](t, d, storedMessages, "topic"))
		require.Empty(t, enginetest.Column[string](t, d, `SELECT v::text FROM queen.verify_v1() v`))
	})
}

func produceForFeed(t *testing.T, d *dbtest.Database, client uint64, random *rand.Rand) error {
	for round := range enginetest.Sized(60, 300) {
		var payloads, partitions []string
		for i := range 1 + random.IntN(8) {
			payloads = append(payloads, fmt.Sprintf(`"%d.%d.%d"`, client, round, i))
			partitions = append(partitions, fmt.Sprint("customer-", random.IntN(5+round/3)))
		}
		tx, err := d.Pool.Begin(t.Context())
		if err != nil {
			return err
		}
		end := tx.Commit
		switch random.IntN(15) {
		case 0:
			end = tx.Rollback
			_, err = tx.Exec(t.Context(), `SELECT queen.push_v1('topic', '0'), pg_sleep(0.08)`)
		case 1:
			end = tx.Rollback
			fallthrough
		default:
			_, err = tx.Exec(t.Context(), `SELECT count(*), pg_sleep($3) FROM queen.push_many_v1('q', $1::text[]::json[], $2)`,
				payloads, partitions, random.Float64()/200)
		}
		if err != nil {
			end = tx.Rollback
		}
		// A push that creates partitions can deadlock with another, and is then not stored.
		if endErr := end(t.Context()); endErr != nil || err != nil && enginetest.SQLState(err) != "40P01" {
			return fmt.Errorf("push: %v; end: %v", err, endErr)
		}
	}
	return nil
}

func unreliableFeedStep(t *testing.T, d *dbtest.Database, source uuid.UUID, random *rand.Rand) error {
	ending := []string{`SELECT 1/0`, `SELECT pg_terminate_backend(pg_backend_pid())`, `SELECT`}[min(random.IntN(12), 2)]
	err := pgx.BeginFunc(t.Context(), d.Pool, func(tx pgx.Tx) error {
		_, err := tx.Exec(t.Context(), `SELECT queen.log_feed_step_v1($1, $2)`, source, 1+random.IntN(30))
		if err == nil {
			_, err = tx.Exec(t.Context(), ending)
		}
		return err
	})
	if ending != `SELECT` {
		return nil
	}
	return err
}

func TestFeedRaces(t *testing.T) {
	t.Parallel()
	// In four partitions, Kafka selects 0 for the key a and 3 for abc.
	const pushTwo = `SELECT queen.push_many_v1('q', '{1,2}', '{a,abc}')`
	t.Run("a locked partition of the target delays only its own messages", func(t *testing.T) {
		r := enginetest.NewRace(t, createTopic, startFeed, pushTwo)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, `SELECT queen.push_v1('topic', '0', 'Default-0')`)
		r.B.Exec(t, runFeed)
		r.Wants(r.B, `SELECT count(*) FROM queen.log_consumers WHERE last_error IS NOT NULL`, int64(0))
		for copied := int64(0); copied == 0; copied = r.B.Rows()[0][0].(int64) {
			r.B.Exec(t, runFeed)
			r.B.Exec(t, `SELECT count(*) FROM queen.read_v2('topic', 'Default-3')`)
		}
		r.A.Exec(t, enginetest.Commit)
		r.Exec(`UPDATE queen.log_consumers SET retry_at = NULL`)
		r.Wants(r.B, runFeed, int32(1))
	})
	t.Run("removing the option waits for a step", func(t *testing.T) {
		r := enginetest.NewRace(t, createTopic, startFeed, pushTwo)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, runFeed, int32(2))
		r.Wants(r.B, runFeed, int32(0))
		r.Blocked(r.B, `SELECT queen.configure_queue_v1('q', '{"feedQueue": ""}')`)
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
	})
	const deleteTopic, growTopic = `SELECT queen.delete_queue_v1('topic')`, `SELECT queen.configure_queue_v1('topic', '{"numberedPartitions": 5}')`
	for name, c := range map[string]struct{ first, second, state string }{
		"the target is deleted first": {deleteTopic, startFeed, "QN400"},
		"the target is deleted later": {startFeed, deleteTopic, "QN409"},
		"the target grows later":      {startFeed, growTopic, "QN400"},
	} {
		t.Run(name, func(t *testing.T) {
			r := enginetest.NewRace(t, createTopic)
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, c.first)
			r.Blocked(r.B, c.second)
			r.A.Exec(t, enginetest.Commit)
			r.Fails(r.B, c.state)
		})
	}
}
