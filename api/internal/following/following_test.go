package following

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
)

// jobs stands for a database whose jobs all have the same version.
type jobs struct {
	db.Querier
	statements atomic.Int64
	version    atomic.Value
}

var errOutage = errors.New("the database is down")

func (j *jobs) Read(ctx context.Context, call func(context.Context, db.Querier) error) error {
	j.statements.Add(1)
	return call(ctx, j)
}

func (j *jobs) FollowJobs(_ context.Context, followers []byte) (rows []db.JobNewsRow, err error) {
	version := j.version.Load().(string)
	if version == "" {
		return nil, errOutage
	}
	var questions []question
	err = json.Unmarshal(followers, &questions)
	for i, q := range questions {
		if q.IsDue {
			rows = append(rows, db.JobNewsRow{Follower: int32(i), Version: version})
		}
	}
	return rows, err
}

// The time of these tests is simulated.
func TestAThousandIdleReadersCostAtMostTwentyStatementsASecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var tasks, readers sync.WaitGroup
		database := &jobs{}
		database.version.Store("running")
		tracker := New(database, &tasks, slog.New(slog.DiscardHandler))
		for i := range 1000 {
			readers.Go(func() {
				time.Sleep(time.Duration(i) * time.Millisecond)
				for news := (News{Version: "running"}); news.Version == "running"; {
					var err error
					news, err = tracker.Follow(t.Context(), Follower{Version: "running"}, 5*time.Second, nil)
					assert.NoError(t, err)
				}
			})
		}
		time.Sleep(20 * time.Second)
		require.LessOrEqual(t, database.statements.Load(), int64(20*20))

		database.version.Store("completed")
		changed := time.Now()
		readers.Wait()
		require.Less(t, time.Since(changed), 1100*time.Millisecond, "each reader sees the change within about a second")
		tasks.Wait()
	})
}

func TestAnOutageEndsTheWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var tasks sync.WaitGroup
		database := &jobs{}
		database.version.Store("running")
		time.AfterFunc(time.Second, func() { database.version.Store("") })
		_, err := New(database, &tasks, slog.New(slog.DiscardHandler)).Follow(t.Context(), Follower{Version: "running"}, time.Minute, nil)
		require.ErrorIs(t, err, errOutage)
		tasks.Wait()
	})
}
