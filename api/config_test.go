package api_test

import (
	"crypto"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
)

func TestEmptyEnvironmentGivesTheDefaults(t *testing.T) {
	t.Parallel()
	cfg, err := api.ConfigFromEnv(apitest.Env())
	require.NoError(t, err)
	require.Equal(t, api.DefaultConfig().DatabaseURL, cfg.DatabaseURL)
	require.Equal(t, api.DefaultConfig(), cfg)
	require.Equal(t, "127.0.0.1:6632", cfg.Addr())
}

func TestAnInvalidLimitOnDataIsAnError(t *testing.T) {
	t.Parallel()
	for name, value := range map[string]string{
		"REGENT_TRACE_RETENTION_DAYS": "30d", "REGENT_FILE_BUFFER_MAX_BYTES": "1GB", "REGENT_MAX_ITEMS": "-1", "REGENT_MAX_INFLIGHT_BYTES": "1e9",
		"METRICS_RETENTION_DAYS": "365d", "QUEEN_MAX_BODY_BYTES": "12x", "QUEEN_KV_MAX_KEY_BYTES": "0",
		"PARTITION_CLEANUP_DAYS": "-1", "QUEEN_SWEEPER_MAX_ATTEMPTS": "99999999999999999999",
	} {
		_, err := api.ConfigFromEnv(apitest.Env(name, value))
		require.ErrorContains(t, err, name+" must be a whole number from")
		_, err = api.ConfigFromEnv(apitest.Env(name, " "))
		require.NoError(t, err)
	}
}

func TestEnvironmentVariablesAreParsedAndValidated(t *testing.T) {
	t.Parallel()
	cfg, err := api.ConfigFromEnv(apitest.Env("PORT", " 7000 ", "QUEEN_BIND_ADDR", "::1", "POP_DEFAULT_TIMEOUT_MS", "5", "DB_POOL_SIZE", "-3",
		"POP_WAIT_BACKOFF_MULTIPLIER", "1.5", "REGENT_ACK_REQUIRE_LEASE", " YES ", "REGENT_LISTEN", "off", "DEFAULT_SUBSCRIPTION_MODE", ""))
	require.NoError(t, err)
	require.Equal(t, "[::1]:7000", cfg.Addr())
	require.Equal(t, 5*time.Millisecond, cfg.PopTimeout)
	require.Zero(t, cfg.PoolSize)
	require.InEpsilon(t, 1.5, cfg.PopWaitFactor, 0.001)
	require.True(t, cfg.AckRequireLease)
	require.False(t, cfg.Listen)
	require.Empty(t, cfg.SubscriptionMode, "an empty string is kept")
	require.Equal(t, []api.Ignored{{"DB_POOL_SIZE", "-3", "automatic"}}, cfg.Ignored)

	cfg, err = api.ConfigFromEnv(apitest.Env("PORT", "abc", "STATS_INTERVAL_MS", "5", "METRICS_FLUSH_MS", "9999999999", "JWT_CLOCK_SKEW", "-1",
		"DEFAULT_SUBSCRIPTION_MODE", "foo", "POP_WAIT_BACKOFF_MULTIPLIER", "0.5", "REGENT_FLUSHERS", " "))
	require.NoError(t, err)
	require.ElementsMatch(t, []api.Ignored{{"PORT", "abc", "6632"}, {"STATS_INTERVAL_MS", "5", "10000"}, {"METRICS_FLUSH_MS", "9999999999", "60000"},
		{"JWT_CLOCK_SKEW", "-1", "30"}, {"DEFAULT_SUBSCRIPTION_MODE", "foo", "all"}, {"POP_WAIT_BACKOFF_MULTIPLIER", "0.5", "2"}}, cfg.Ignored)
	require.Equal(t, 10*time.Second, cfg.StatsEvery)
	for _, word := range []string{"all", "New", "new-only"} {
		cfg, err = api.ConfigFromEnv(apitest.Env("DEFAULT_SUBSCRIPTION_MODE", word))
		require.NoError(t, err)
		require.Empty(t, cfg.Ignored, word)
	}

	cfg, err = api.ConfigFromEnv(apitest.Env("FILE_BUFFER_DIR", "/spool", "REGENT_FILE_BUFFER_MAX_BYTES", "0", "FILE_BUFFER_FLUSH_MS", "0", "FILE_BUFFER_MAX_BATCH", "7", "FILE_BUFFER_EVENTS_PER_FILE", "8"))
	require.NoError(t, err)
	require.Equal(t, "/spool 0 100ms 7 8\n", fmt.Sprintln(cfg.BufferDir, cfg.BufferMaxBytes, cfg.BufferFlush, cfg.BufferBatch, cfg.BufferEvents))

	cfg, err = api.ConfigFromEnv(apitest.Env("POP_DEFAULT_TIMEOUT_MS", "5", "DEFAULT_TIMEOUT", "7"))
	require.NoError(t, err)
	require.Equal(t, 7*time.Millisecond, cfg.PopTimeout, "DEFAULT_TIMEOUT comes first")

	for _, direct := range []string{"postgres://u@db:5432/d", "host=/run port=5432"} {
		cfg, err = api.ConfigFromEnv(apitest.Env("REGENT_LISTEN", direct))
		require.NoError(t, err)
		require.True(t, cfg.Listen)
		require.Equal(t, direct, cfg.ListenURL)
	}

	for _, address := range []string{"my_regent-1.example.:9092", "10.0.0.1:9092", "[::1]:9092", "[fe80::1%eth0]:9092"} {
		_, err := api.ConfigFromEnv(apitest.Env("REGENT_KAFKA_ADVERTISED", address))
		require.NoError(t, err)
	}
	for _, fatal := range [][]string{{"REGENT_LISTEN", "maybe"}, {"REGENT_LISTEN", "postgres://:x:y:"}, {"REGENT_LISTEN", "u:s3cret@h/d"}, {"REGENT_LISTEN", "host=h PASSWORD=s3cret sslmode=bad"}, {"QUEEN_BIND_ADDR", "0.0.0.0:80"}, {"REGENT_EXEC_MODE", "fast"}, {"PG_USE_SSL", "2"},
		{"PG_PORT", "many"}, {"PG_PORT", "0"}, {"PG_PORT", "-5432"}, {"PG_PORT", "65536"}, {"PG_PORT", "5432x"}, {"PG_HOST", "/run/pg", "PG_PORT", "54 32"},
		{"REGENT_ENCRYPTION_KEYS", "2024:00ff"}, {"QUEEN_ENCRYPTION_KEY", "s3cret"}, {"REGENT_KAFKA_PORT", "65536"},
		{"REGENT_KAFKA_SESSION_TIMEOUT_MS", "5999"}, {"REGENT_KAFKA_HEARTBEAT_INTERVAL_MS", "30000"},
		{"REGENT_KAFKA_ADVERTISED", "kafka.example"}, {"REGENT_KAFKA_ADVERTISED", "0.0.0.0:9092"},
		{"REGENT_KAFKA_ADVERTISED", "$(POD_IP):9092"}, {"REGENT_KAFKA_ADVERTISED", "${HOST}:9092"}, {"REGENT_KAFKA_ADVERTISED", "%HOST%:9092"},
		{"QUEEN_TENANCY_HEADER", "true", "QUEEN_KV_TRUSTED_PROXY", "true", "REGENT_KAFKA_PORT", "9092"}} {
		_, err := api.ConfigFromEnv(apitest.Env(fatal...))
		require.ErrorContains(t, err, fatal[len(fatal)-2])
		require.NotContains(t, err.Error(), "s3cret")
	}
}

func TestDatabaseURLIsBuiltFromTheEnvironment(t *testing.T) {
	t.Parallel()
	for want, pairs := range map[string][]string{
		"postgres://u:p%20%40@db:5433/d?sslmode=disable":                                              {"PG_HOST", "db", "PG_PORT", "5433", "PG_USER", "u", "PG_PASSWORD", "p @", "PG_DB", "d"},
		"postgres://postgres:postgres@localhost:5432/a?sslmode=disable":                               {"PG_DATABASE", "a", "PG_DB", "b"},
		"postgres://postgres:postgres@localhost:5432/b?sslmode=disable":                               {"PG_DATABASE", "", "PG_DB", "b"},
		"postgres://postgres:postgres@localhost:5432/postgres?sslmode=verify-full&sslrootcert=ca.pem": {"PG_USE_SSL", "true", "PG_SSL_ROOT_CERT", "ca.pem"},
		"postgres://postgres:postgres@localhost:5432/postgres?sslmode=require":                        {"PG_USE_SSL", "1", "PG_SSL_REJECT_UNAUTHORIZED", "no"},
		"postgres://here": {"DATABASE_URL", "postgres://here", "PG_HOST", "db"},
	} {
		cfg, err := api.ConfigFromEnv(apitest.Env(pairs...))
		require.NoError(t, err)
		require.Equal(t, want, cfg.DatabaseURL)
		if !strings.HasSuffix(want, "here") && !strings.Contains(want, "ca.pem") {
			_, err = pgx.ParseConfig(cfg.DatabaseURL)
			require.NoError(t, err)
		}
	}
	cfg, err := api.ConfigFromEnv(apitest.Env("PG_HOST", "/run/db", "PG_USER", "u"))
	require.NoError(t, err)
	parsed, err := pgx.ParseConfig(cfg.DatabaseURL)
	require.NoError(t, err)
	require.Equal(t, "/run/db", parsed.Host)
}

func TestPoolConfigSetsSessionParameters(t *testing.T) {
	t.Parallel()
	cfg := api.DefaultConfig()
	pool, err := api.PoolConfig(cfg)
	require.NoError(t, err)
	require.Equal(t, map[string]string{
		"application_name": "regent", "timezone": "UTC", "client_min_messages": "warning", "default_transaction_isolation": "read committed",
		"statement_timeout": "30000", "lock_timeout": "5000", "idle_in_transaction_session_timeout": "60000",
	}, pool.ConnConfig.RuntimeParams)
	cfg.ExecMode = "cache_describe"
	pool, err = api.PoolConfig(cfg)
	require.NoError(t, err)
	require.Equal(t, map[string]string{"application_name": "regent", "timezone": "UTC"}, pool.ConnConfig.RuntimeParams, "a pooler refuses the rest")
	require.Equal(t, pgx.QueryExecModeCacheDescribe, pool.ConnConfig.DefaultQueryExecMode)
}

func pemOf(t *testing.T, key crypto.PublicKey) string {
	der, err := x509.MarshalPKIXPublicKey(key)
	require.NoError(t, err)
	return string(pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: der}))
}

func TestInvalidAuthSettingsAreRejected(t *testing.T) {
	t.Parallel()
	edPublic, _, err := ed25519.GenerateKey(rand.Reader)
	require.NoError(t, err)
	for name, env := range map[string]map[string]string{
		"a short secret":       {"JWT_SECRET": strings.Repeat("x", 31)},
		"no secret":            {},
		"unknown algorithm":    {"JWT_ALGORITHM": "ES256", "JWT_SECRET": "x"},
		"none":                 {"JWT_ALGORITHM": "none", "JWT_SECRET": "x"},
		"HS with a public key": {"JWT_ALGORITHM": "HS256", "JWT_PUBLIC_KEY": pemOf(t, edPublic)},
		"RS without a key":     {"JWT_ALGORITHM": "RS256", "JWT_SECRET": "x"},
		"RS with Ed25519":      {"JWT_ALGORITHM": "RS256", "JWT_PUBLIC_KEY": pemOf(t, edPublic)},
		"no PEM":               {"JWT_ALGORITHM": "EdDSA", "JWT_PUBLIC_KEY": "hello", "JWT_JWKS_URL": "https://x/keys"},
		"broken PEM":           {"JWT_ALGORITHM": "EdDSA", "JWT_PUBLIC_KEY": "-----BEGIN PUBLIC KEY-----\nAAAA\n-----END PUBLIC KEY-----"},
		"no audience":          {"JWT_ALGORITHM": "RS256", "JWT_JWKS_URL": "https://x/keys"},
		"auto without any":     {"JWT_ALGORITHM": "auto"},
		"a file as key set":    {"JWT_ALGORITHM": "RS256", "JWT_JWKS_URL": "file:///etc/passwd"},
	} {
		env["JWT_ENABLED"] = "true"
		lookup := func(name string) (string, bool) { value, ok := env[name]; return value, ok }
		_, err := api.ConfigFromEnv(lookup)
		require.ErrorContains(t, err, "JWT_", name)
		env["JWT_ENABLED"] = "false"
		_, err = api.ConfigFromEnv(lookup)
		require.NoError(t, err, name)
	}
	for name, env := range map[string]map[string]string{
		"RS by URL":      {"JWT_ALGORITHM": "RS256", "JWT_JWKS_URL": "https://x/keys", "JWT_AUDIENCE": "none"},
		"Ed":             {"JWT_ALGORITHM": "EdDSA", "JWT_PUBLIC_KEY": pemOf(t, edPublic)},
		"auto by secret": {"JWT_ALGORITHM": "auto", "JWT_SECRET": strings.Repeat("x", 32)},
	} {
		env["JWT_ENABLED"] = "yes"
		_, err := api.ConfigFromEnv(func(name string) (string, bool) { value, ok := env[name]; return value, ok })
		require.NoError(t, err, name)
	}
	_, err = api.ConfigFromEnv(apitest.Env("QUEEN_TENANCY_HEADER", "true"))
	require.ErrorContains(t, err, "QUEEN_KV_TRUSTED_PROXY")
}

func TestNonLoopbackAddressRequiresAuth(t *testing.T) {
	t.Parallel()
	cfg := api.DefaultConfig()
	for bind, fine := range map[string]bool{"127.0.0.1": true, "localhost": true, "::1": true, "127.3.2.1": true, "0.0.0.0": false, "": false, "::": false, "10.0.0.1": false, "example.com": false} {
		cfg.BindAddr = bind
		require.Equal(t, fine, cfg.CheckExposure() == nil, bind)
		open, keys, web := cfg, cfg, cfg
		open.AllowWithoutAuth, keys.APIKeys, web.JWT.Enabled = true, true, true
		require.NoError(t, open.CheckExposure())
		require.NoError(t, keys.CheckExposure())
		require.NoError(t, web.CheckExposure())
	}
}

func TestInvalidEncryptionKeysAreRejected(t *testing.T) {
	t.Parallel()
	for _, key := range []string{apitest.KeyA[:62], apitest.KeyA + "00", "zz" + apitest.KeyA[2:], "a:" + apitest.KeyA, "  "} {
		_, err := api.New(api.Config{BindAddr: "127.0.0.1", MaxBodyBytes: 1, ExecMode: "cache_statement", Flushers: 1, AcquireTimeout: 1, EncryptionKey: key}, nil, nil)
		require.ErrorContains(t, err, "QUEEN_ENCRYPTION_KEY is not 64 hexadecimal characters", key)
		require.NotContains(t, err.Error(), apitest.KeyA[2:10])
	}
}

func TestInvalidEncryptionKeyListsAreRejected(t *testing.T) {
	t.Parallel()
	for _, list := range []string{apitest.KeyA, ":" + apitest.KeyA, "a b:" + apitest.KeyA, "a:" + apitest.KeyA[:10], "a:" + apitest.KeyA + ",a:" + apitest.KeyB, "a:" + apitest.KeyA + ";b:" + apitest.KeyB, strings.Repeat("i", 65) + ":" + apitest.KeyA} {
		_, err := api.New(api.Config{BindAddr: "127.0.0.1", MaxBodyBytes: 1, ExecMode: "cache_statement", Flushers: 1, AcquireTimeout: 1, EncryptionKeys: list}, nil, nil)
		require.ErrorContains(t, err, "REGENT_ENCRYPTION_KEYS", list)
		require.NotContains(t, err.Error(), apitest.KeyA[:8])
		require.NotContains(t, err.Error(), apitest.KeyB[:8])
	}
}

func TestExplicitRateLimitsApplyWithoutTheTenancyHeader(t *testing.T) {
	t.Parallel()
	for name, want := range map[string][3]int{
		"QUEEN_KV_READ_RATE": {5, 0, 0}, "QUEEN_KV_WRITE_RATE": {0, 5, 0}, "QUEEN_KV_CELL_RATE": {0, 0, 5},
		"QUEEN_KV_READ_BURST": {200, 0, 0}, "QUEEN_KV_WRITE_BURST": {0, 100, 0},
	} {
		cfg, err := api.ConfigFromEnv(func(asked string) (string, bool) { return map[string]string{name: "5"}[asked], asked == name })
		require.NoError(t, err)
		require.Equal(t, want, [3]int{cfg.KV.Quota.ReadRate, cfg.KV.Quota.WriteRate, cfg.KV.Quota.ServerRate}, name)
	}
}
