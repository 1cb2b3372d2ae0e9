package apitest

import (
	"net/http"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// Await waits up to a minute for a condition.
func (ts *Server) Await(what string, condition func() bool) {
	ts.T.Helper()
	require.Eventually(ts.T, condition, time.Minute, 20*time.Millisecond, what)
}

// AwaitProbe waits until /health or /readyz passes. A single probe fails if the database takes two seconds.
func (ts *Server) AwaitProbe(path string) (r Response) {
	ts.T.Helper()
	ts.Await(path, func() bool { r = ts.Get(path); return r.Status == http.StatusOK })
	return r
}

// WaitingPops returns the number of waiting pops, and of those that found nothing and were not woken since.
func (ts *Server) WaitingPops() (all, idle int) {
	for _, n := range ts.Waiting.Waiting() {
		all += n
	}
	return all, ts.Waiting.Idle()
}

// WaitForWaiters waits until exactly n pops are waiting, and all have found nothing.
func (ts *Server) WaitForWaiters(n int) {
	ts.T.Helper()
	require.Eventually(ts.T, func() bool {
		all, idle := ts.WaitingPops()
		return all == n && idle == n
	}, time.Minute, time.Millisecond, "%d waiting pops", n)
}

// WaitUntilListed waits until the server has a ready list for the group.
func (ts *Server) WaitUntilListed(queue, group string) {
	ts.T.Helper()
	require.Eventually(ts.T, func() bool { return ts.Waiting.IsListed(QueueKey(queue), group) }, time.Minute, time.Millisecond)
}

// WaitForCalls waits until the server has made n more database calls.
func (ts *Server) WaitForCalls(n int64) {
	ts.T.Helper()
	before := ts.Pool.Pgx().Stat().AcquireCount()
	require.Eventually(ts.T, func() bool { return ts.Pool.Pgx().Stat().AcquireCount() >= before+n }, time.Minute, 5*time.Millisecond)
}

// Size returns full under make explore, and short otherwise.
func Size[T any](short, full T) T {
	if dbtest.IsExploring() {
		return full
	}
	return short
}
