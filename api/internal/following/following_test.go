package following

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
)

// jobs stands for a database whose jobs all have the same version. Those whose values are followed have the same number of them.
type jobs struct {
	db.Querier
	statements atomic.Int64
	version    atomic.Value
	values     atomic.Int64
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
		row, cursor := db.JobNewsRow{Follower: int32(i), Version: version}, fmt.Sprint(j.values.Load())
		if q.WantsValues {
			row.JournalID, row.Page = &uuid.Max, fmt.Appendf(nil, `{"cursor":%q}`, cursor)
		}
		if q.IsDue || q.After != cursor {
			rows = append(rows, row)
		}
	}
	return rows[:min(len(rows), 256)], err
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

func TestOtherReadersDoNotDelayNews(t *testing.T) {
	idle, ofValues := Follower{Version: "running"}, Follower{Version: "running", WantsValues: true, After: "0"}
	for name, c := range map[string]struct {
		others        int
		other, reader Follower
		change        func(*jobs)
		within        time.Duration
	}{
		"a status among busy readers": {300, Follower{Version: "outdated"}, idle, func(j *jobs) { j.version.Store("completed") }, maxStatusAge},
		"a value among idle readers":  {6000, idle, ofValues, func(j *jobs) { j.values.Add(1) }, longestPause},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var tasks sync.WaitGroup
				ctx, cancel := context.WithCancel(t.Context())
				defer tasks.Wait()
				defer cancel()
				database := &jobs{}
				database.version.Store("running")
				tracker := New(database, &tasks, slog.New(slog.DiscardHandler))
				for range c.others {
					tasks.Go(func() {
						for ctx.Err() == nil {
							_, _ = tracker.Follow(ctx, c.other, time.Minute, nil)
						}
					})
				}
				const quiet = 3001 * time.Millisecond
				began := time.Now()
				time.AfterFunc(quiet, func() { c.change(database) })
				_, err := tracker.Follow(ctx, c.reader, 10*time.Second, nil)
				require.NoError(t, err)
				require.WithinRange(t, time.Now(), began.Add(quiet), began.Add(quiet+c.within))
			})
		})
	}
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
