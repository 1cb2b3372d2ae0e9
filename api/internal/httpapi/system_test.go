package httpapi_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

func TestDoctorTasksAndWhoamiRespectTheTenant(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(cfg *api.Config) { cfg.APIKeys = true })
	admin, tenant := ts.WithToken(ts.CreateAPIKey("ops", "admin", "")), ts.WithToken(ts.CreateAPIKey("ops", "admin", apitest.TenantB))
	ts.Exec(`ALTER TABLE queen.log_consumers SET (autovacuum_enabled = off)`)
	ts.Exec(`ALTER TABLE queen.log_partitions SET (autovacuum_enabled = off)`)
	require.Contains(t, string(admin.Get("/api/v1/doctor").Body), "ALTER TABLE queen.log_consumers")
	report := apitest.DecodeOK[wire.DoctorReport](t, admin.Get("/api/v1/doctor?limit=1"))
	require.Len(t, report.Findings, 1)
	require.Greater(t, report.Total, 1)
	require.Contains(t, string(admin.Get("/api/v1/system/tasks").Body), `"task":"settle"`)
	require.Equal(t, 403, tenant.Get("/api/v1/doctor").Status)
	require.Equal(t, 403, tenant.Get("/api/v1/system/tasks").Status)

	require.Equal(t, wire.Identity{AuthRequired: true, Subject: new("key:app"), Tenant: apitest.TenantB, Roles: []string{"read-write"},
		AccessLevels: []string{"read-write", "read-only", "write-only"}},
		apitest.DecodeOK[wire.Identity](t, ts.WithToken(ts.CreateAPIKey("app", "read-write", apitest.TenantB)).Get("/api/v1/whoami")))
	require.Equal(t, wire.Identity{Tenant: apitest.TenantA, ServerWide: true, Roles: []string{"admin"},
		AccessLevels: []string{"admin", "read-write", "read-only", "write-only"}},
		apitest.DecodeOK[wire.Identity](t, apitest.NewServerOn(t, ts.DB).Get("/api/v1/whoami")))
}
