package integration

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"testing"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/internal/waiting"
	"regent.local/regent/db"
)

// longWait makes a pop wait for longer than any machine needs to wake it.
const longWait = "wait=true&timeout=60000"

// A fallback is a periodic read by which a server finds a message even if a wake-up is missing.
type fallback int

const (
	feed fallback = iota
	checks
	listings
	probes
	fallbackKinds
)

// fallbacks stands between the waiting pops of a server and its database, and can hold back the results of each fallback.
type fallbacks struct {
	waiting.Database
	held [fallbackKinds]sync.RWMutex
}

// fallbacksOf must be called before the first pop of a server.
func fallbacksOf(ts *apitest.Server) *fallbacks {
	f := &fallbacks{Database: ts.Waiting.Database}
	ts.Waiting.Database = f
	return f
}

// requireWakeUp checks that cause makes a pop return messages, while only the allowed fallbacks work.
func (f *fallbacks) requireWakeUp(t *testing.T, pop <-chan apitest.PopResult, cause func(), allowed ...fallback) {
	t.Helper()
	for kind := range fallbackKinds {
		if !slices.Contains(allowed, kind) {
			f.held[kind].Lock()
			defer f.held[kind].Unlock()
		}
	}
	cause()
	got := <-pop
	require.NoError(t, got.Err, "the pop was not woken")
	require.Equal(t, http.StatusOK, got.Status, "the pop was not woken")
}

func (f *fallbacks) Read(ctx context.Context, read func(context.Context, db.Querier) error) error {
	var recorder fallbackRecorder
	err := f.Database.Read(ctx, func(ctx context.Context, q db.Querier) error {
		recorder.Querier = q
		return read(ctx, &recorder)
	})
	if recorder.used != nil {
		f.held[*recorder.used].RLock()
		defer f.held[*recorder.used].RUnlock()
	}
	return err
}

// fallbackRecorder notes which fallback a read belongs to, if any.
type fallbackRecorder struct {
	db.Querier
	used *fallback
}

func (r *fallbackRecorder) ListChangesV2(ctx context.Context, position string, maxRows int32) (db.ChangesRowV2, error) {
	r.used = new(feed)
	return r.Querier.ListChangesV2(ctx, position, maxRows)
}

func (r *fallbackRecorder) CheckPartitions(ctx context.Context, ids []uuid.UUID, groups []string) ([]db.PendingPartitionRow, error) {
	r.used = new(checks)
	return r.Querier.CheckPartitions(ctx, ids, groups)
}

func (r *fallbackRecorder) ListPendingV2(ctx context.Context, args db.ListPendingV2Params) ([]db.PendingPartitionRow, error) {
	r.used = new(listings)
	return r.Querier.ListPendingV2(ctx, args)
}

func (r *fallbackRecorder) SecondsUntilReady(ctx context.Context, args db.SecondsUntilReadyParams) ([]float64, error) {
	r.used = new(probes)
	return r.Querier.SecondsUntilReady(ctx, args)
}
