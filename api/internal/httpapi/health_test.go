package httpapi_test

import (
	"context"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
)

func TestHealthResponseFormat(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(c *api.Config) { c.Version = "1.2.3" })

	r := ts.AwaitProbe("/health")

	require.JSONEq(t, `{"status":"healthy","database":"connected","engine":"segments-rust","version":"1.2.3"}`, string(r.Body))
	require.Equal(t, http.StatusOK, ts.Get("/livez").Status)
	ts.AwaitProbe("/readyz")
}

func TestHealthFailsWhileTheDatabaseIsReadOnly(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithNewDatabase)
	ts.AwaitProbe("/health")

	ts.Exec(`ALTER DATABASE ` + ts.DB.Name + ` SET default_transaction_read_only = on`)
	ts.Exec(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()`)
	require.Eventually(t, func() bool { return ts.Get("/health").Status == http.StatusServiceUnavailable }, 20*time.Second, 50*time.Millisecond)
	require.Equal(t, http.StatusServiceUnavailable, ts.Get("/readyz").Status)
	require.Equal(t, http.StatusOK, ts.Get("/livez").Status, "livez never touches the database")

	conn, err := ts.DB.Pool.Acquire(context.Background())
	require.NoError(t, err)
	_, err = conn.Exec(context.Background(), `SET default_transaction_read_only = off`)
	require.NoError(t, err)
	_, err = conn.Exec(context.Background(), `ALTER DATABASE `+ts.DB.Name+` RESET default_transaction_read_only`)
	require.NoError(t, err)
	conn.Release()
	require.Eventually(t, func() bool { return ts.Get("/readyz").Status == http.StatusOK }, 20*time.Second, 50*time.Millisecond)
}

func TestReadinessFailsWhileStopping(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)

	ts.Drain()

	require.Equal(t, http.StatusServiceUnavailable, ts.Get("/readyz").Status)
	require.Equal(t, http.StatusOK, ts.Get("/livez").Status)
}
