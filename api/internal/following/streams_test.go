package following

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
)

// emitting stands for a database whose job always has a further value.
type emitting struct {
	db.Querier
	state           string
	pages, statuses int
}

func (e *emitting) Read(ctx context.Context, call func(context.Context, db.Querier) error) error {
	return call(ctx, e)
}

func (e *emitting) FollowJobs(_ context.Context, followers []byte) ([]db.JobNewsRow, error) {
	var questions []question
	err := json.Unmarshal(followers, &questions)
	row, state := db.JobNewsRow{Version: questions[0].RunningVersion}, "running"
	if row.Version == "" {
		row, state = db.JobNewsRow{Version: e.state, JournalID: &uuid.UUID{1}, JournalOffset: new(int64(0))}, e.state
		e.statuses++
	}
	e.pages++
	row.Page = fmt.Appendf(nil, `{"items": [{"value": 1}], "cursor": "%d", "state": %q}`, e.pages, state)
	return []db.JobNewsRow{row}, err
}

func TestTheStatusOfAJobThatKeepsEmittingIsReadOnceASecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var tasks sync.WaitGroup
		database := &emitting{state: "running"}
		tracker, f := New(database, &tasks, slog.New(slog.DiscardHandler)), Follower{WantsValues: true, Version: "running"}
		follow := func() {
			news, err := tracker.Follow(t.Context(), f, time.Minute, nil)
			require.NoError(t, err)
			f.Version, f.After = news.Version, news.Page.Cursor
		}
		for began := time.Now(); time.Since(began) < 4500*time.Millisecond; {
			follow()
		}
		require.Greater(t, database.pages, 70)
		require.Equal(t, 5, database.statuses)

		f.Tenant = uuid.UUID{2}
		follow()
		require.Equal(t, 6, database.statuses, "another tenant shares nothing")

		database.state = "canceling"
		for changed := time.Now(); f.Version == "running"; follow() {
			require.Less(t, time.Since(changed), 1100*time.Millisecond)
		}
		tasks.Wait()
	})
}
