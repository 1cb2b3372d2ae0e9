package regent_test

import (
	"context"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/regenttest"
	"regent.local/regent/db/dbtest"
)

func TestACanceledPushIsNotSentWithOthers(t *testing.T) {
	t.Parallel()
	arrived, resume := make(chan struct{}, 10), make(chan struct{})
	c := serve(t, func(_ http.ResponseWriter, r *http.Request) bool {
		if r.URL.Path == "/api/v1/push" {
			arrived <- struct{}{}
			<-resume
		}
		return false
	})
	push := func(ctx context.Context, n int) error {
		_, err := regent.Push(ctx, c, "q", regent.Item[int]{Value: n})
		return err
	}
	var callers sync.WaitGroup
	for n := range 3 {
		if n == 1 { // a request is in flight, so this push waits for the next
			canceled, cancel := context.WithCancel(t.Context())
			cancel()
			assert.ErrorIs(t, push(canceled, -1), context.Canceled)
		}
		callers.Go(func() { assert.NoError(t, push(t.Context(), n)) })
		<-arrived // no push waits for the response to another
	}
	close(resume)
	callers.Wait()
	var stored []int
	for _, m := range regenttest.Pushed[int](t, c, "q") {
		stored = append(stored, m.Value)
	}
	require.ElementsMatch(t, []int{0, 1, 2}, stored)
}

type callerKey struct{}

type transportFunc func(*http.Request) (*http.Response, error)

func (f transportFunc) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func TestAnApplicationsTransportSeesTheContextOfEachPush(t *testing.T) {
	t.Parallel()
	const callers = 10
	var seen sync.Map
	var requests atomic.Int32
	all, transport := make(chan struct{}), &http.Transport{}
	t.Cleanup(transport.CloseIdleConnections)
	c, err := regent.New(startServer(t, dbtest.Reused(t), nil), regent.WithHTTPClient(&http.Client{Transport: transportFunc(func(r *http.Request) (*http.Response, error) {
		if r.URL.Path == "/livez" {
			return transport.RoundTrip(r)
		}
		caller := r.Context().Value(callerKey{})
		seen.Store(caller, true)
		if requests.Add(1) == callers {
			close(all)
		}
		if caller != nil {
			select {
			case <-all:
			case <-time.After(dbtest.Scaled(time.Second)): // only if requests are shared
			}
		}
		return transport.RoundTrip(r)
	})}))
	require.NoError(t, err)
	var pushes sync.WaitGroup
	for n := range callers {
		pushes.Go(func() {
			_, err := regent.Push(context.WithValue(t.Context(), callerKey{}, n), c, "q", regent.Item[int]{Value: n})
			_, found := seen.Load(n)
			assert.NoError(t, err)
			assert.True(t, found, n)
		})
	}
	pushes.Wait()
}
