package regent_test

import (
	"context"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/db/dbtest"
)

// The jobs share a lease, so each own ack would also complete the job before it.
func (f taskFixture) ownAcks(t *testing.T) {
	var pending atomic.Int32
	options := regent.TaskOptions[string]{OrderBy: func(string) string { return "key" }}
	task := regent.NewTaskWithOutput(t.Name(), options, func(ctx context.Context, m regent.Message[string]) (_ *string, err error) {
		switch m.Value {
		case "HTTP":
			var transaction regent.Transaction
			transaction.Ack(m.PoppedMessage)
			_, err = f.c.Commit(ctx, &transaction)
		case "by hand", "nothing by hand":
			_, err = f.Pool.Exec(ctx, `SELECT queen.ack_offset_v1($1, $2, $3)`, m.PartitionID, m.Offset, m.LeaseID)
		case "SQL", "nothing":
			err = pgx.BeginFunc(ctx, f.Pool, func(tx pgx.Tx) error { return regent.WithinPgx(nil, tx).Ack(ctx, m.PoppedMessage) })
		}
		if must(must(f.c.Job(m.Reference())).Status(ctx)).OutputPending {
			pending.Add(1)
		}
		if strings.HasPrefix(m.Value, "nothing") {
			return nil, err
		}
		return &m.Value, err
	})
	jobs := map[string]*regent.Job[*string]{}
	for _, how := range []string{"first", "second", "SQL", "fourth", "HTTP", "nothing", "nothing by hand", "eighth", "by hand"} {
		jobs[how] = must(task.Enqueue(t.Context(), f.c, how))
	}
	startWorker(t, f.c, quiet, task)
	for how, job := range jobs {
		if output := must(wait(t, job)); strings.HasPrefix(how, "nothing") {
			require.Nil(t, output)
		} else {
			require.Equal(t, &how, output)
		}
	}
	require.EqualValues(t, 5, pending.Load())
}

func TestAnOutputOutlastsTheTimeoutAndAProxysRefusal(t *testing.T) {
	t.Parallel()
	timeout := dbtest.Scaled(time.Second)
	var acks, separate atomic.Int32
	c := serve(t, func(w http.ResponseWriter, r *http.Request) bool {
		if strings.HasSuffix(r.URL.Path, "/v1/outputs") {
			separate.Add(1)
			time.Sleep(timeout)
		}
		refuses := strings.HasSuffix(r.URL.Path, "/ack/outputs") && acks.Add(1) == 2
		if refuses {
			http.NotFound(w, r)
		}
		return refuses
	})
	task := regent.NewTaskWithOutput("t", orderOptions{Timeout: timeout, RetryLimit: new(0)}, double)
	startWorker(t, c, quiet, task)
	for n := range 3 {
		require.Equal(t, 2*n, must(wait(t, must(task.Enqueue(t.Context(), c, order{Number: n})))))
	}
	require.EqualValues(t, 1, separate.Load(), "the other outputs were part of their acks")
}
