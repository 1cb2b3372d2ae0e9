package integration

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/dbtest/loopback"
	"regent.local/regent/db/embedded"
)

// TestDjangoInProduction gives deployments.py a server with PostgreSQL's default limit of 100 connections.
func TestDjangoInProduction(t *testing.T) {
	dbtest.Long(t)
	django := installDjango(t, "6")
	t.Parallel()
	for name, pooled := range map[string]bool{"direct": false, "pgbouncer": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir, err := os.MkdirTemp("", "regent-production-") // the path of a socket must be short
			require.NoError(t, err)
			t.Cleanup(func() { assert.NoError(t, os.RemoveAll(dir)) })
			options := embedded.Options{DataDir: dir, TCP: true, Port: loopback.Port(t), Durable: true}
			server, err := embedded.Start(t.Context(), options)
			require.NoError(t, err)
			t.Cleanup(func() { assert.NoError(t, server.Stop(context.Background())) })
			restarter := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
				assert.NoError(t, server.Stop(t.Context()))
				if restarted, err := embedded.Start(t.Context(), options); assert.NoError(t, err) {
					server = restarted
				}
			}))
			t.Cleanup(restarter.Close)
			pool, err := pgxpool.New(t.Context(), server.DSN())
			require.NoError(t, err)
			t.Cleanup(pool.Close)
			variables := []string{"RESTART_URL=" + restarter.URL}
			if pooled {
				pooler, err := pgxpool.ParseConfig(dbtest.StartPoolerWith(t, pool.Config().ConnConfig, "default_pool_size = 20").DSN("postgres"))
				require.NoError(t, err)
				address, err := json.Marshal(map[string]any{"HOST": pooler.ConnConfig.Host, "PORT": pooler.ConnConfig.Port})
				require.NoError(t, err)
				variables = append(variables, fmt.Sprintf("POOLER=%s", address))
			}
			django.run(t, &dbtest.Database{Pool: pool}, variables, "deployments")
		})
	}
}
