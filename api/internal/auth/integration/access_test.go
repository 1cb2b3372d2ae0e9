package integration

import (
	"encoding/json"
	"fmt"
	"math"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/internal/httpapi"
)

// Every route admits exactly the roles of its access level, which the OpenAPI document states.
func TestEveryRouteRequiresItsAccessLevel(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithJWT)
	callers := map[string]*apitest.Server{"nobody": ts, "a stranger": ts.WithToken(token(t, "owner"))}
	for _, role := range []string{"admin", "read-write", "read-only", "write-only"} {
		callers[role] = ts.WithToken(token(t, role))
	}
	allowed := map[string]string{
		"public":     "nobody, a stranger, admin, read-write, read-only, write-only",
		"any-role":   "admin, read-write, read-only, write-only",
		"read-only":  "admin, read-write, read-only",
		"write-only": "admin, read-write, write-only",
		"read-write": "admin, read-write",
		"admin":      "admin",
	}
	refusal := func(name string, r apitest.Response) bool {
		want := map[string]string{"nobody": `{"error":"Authentication required","code":"QN401","retryable":false}`}[name]
		if want == "" {
			want = `{"error":"Insufficient permissions","code":"QN403","retryable":false}`
		}
		return (r.Status == 401 || r.Status == 403) && string(r.Body) == want
	}
	for path, item := range ts.OpenAPI.Paths {
		for _, op := range httpapi.Operations(item) {
			name := op.Extensions["x-access-level"].(string)
			require.Equal(t, httpapi.RuleOf(op).Name(), name)
			require.Equal(t, name == "public", len(op.Security) == 0, path)
			for who, caller := range callers {
				r := caller.Send(op.Method, apitest.FillPath(path), "{")
				if strings.HasPrefix(path, "/auth/") {
					require.False(t, refusal(who, r), "%s %s", op.Method, path)
					continue
				}
				require.Equal(t, !strings.Contains(allowed[name], who), refusal(who, r), "%s %s by %s: %d %s", op.Method, path, who, r.Status, r.Body)
				if op.Method == "GET" && !strings.HasPrefix(path, "/api/v1/pop") { // a HEAD of a pop is rejected for every caller
					head := caller.Send("HEAD", apitest.FillPath(path), "")
					require.Equal(t, r.Status == 401 || r.Status == 403, head.Status == 401 || head.Status == 403, "HEAD %s by %s: %d", path, who, head.Status)
				}
			}
		}
	}
	for _, target := range []string{"GET /api/v1/nothing", "PATCH /api/v1/push", "OPTIONS /api/v1/push", "GET /api/v1/push", "DELETE /api/v1/system/maintenance", "POST /api/v1/dlq", "BREW /api/v1/push"} {
		method, path, _ := strings.Cut(target, " ")
		for who, caller := range callers {
			require.Equal(t, who != "admin" && who != "read-write", refusal(who, caller.Send(method, path, "")), "%s by %s", target, who)
		}
	}
	for _, target := range []string{"POST /api/v1/push/", "POST /api/v1/fetch/", "DELETE /api/v1/dlq/", "GET /api/v1/messages/", "POST //api/v1/push", "POST /api/v1/./push"} {
		method, path, _ := strings.Cut(target, " ")
		for who, caller := range callers {
			r := caller.Send(method, path, "{")
			require.True(t, refusal(who, r) || r.Status == 404 && r.Failure(t).Code == "no_such_route", "%s by %s: %d %s", target, who, r.Status, r.Body)
		}
	}
	// No header overrides the method, path or caller of a request.
	for _, name := range []string{"X-HTTP-Method-Override", "X-Method-Override", "X-Original-URL", "X-Forwarded-For", "X-Queen-Tenant"} {
		require.Equal(t, 403, callers["read-only"].WithHeader(name, "GET").Send("DELETE", "/api/v1/resources/queues/q", "").Status, name)
	}
	require.Equal(t, "Bearer", ts.Get("/api/v1/messages").Header.Get("WWW-Authenticate"))
}

func TestSkipPathsNeedNoToken(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithJWT, func(cfg *api.Config) { cfg.SkipPaths = []string{"/api/v1/messages"} })
	require.Equal(t, 200, ts.Get("/api/v1/messages").Status)
	require.Equal(t, 401, ts.Get("/api/v1/dlq").Status)
	require.Equal(t, 200, ts.Get("/health").Status, "public without the list")
	for value, want := range map[string]int{"": 0, " , ": 0, "/a, /b/": 2} {
		cfg, err := api.ConfigFromEnv(apitest.Env("JWT_SKIP_PATHS", value))
		require.NoError(t, err)
		require.Len(t, cfg.SkipPaths, want)
	}
}

// The series have the names of all tenants' queues.
func TestScrapeNeedsAReaderOfTheWholeServer(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithJWT)
	require.Equal(t, 401, ts.Get("/metrics/prometheus").Status)
	require.Equal(t, 403, ts.WithToken(token(t, "write-only")).Get("/metrics/prometheus").Status)
	require.Equal(t, 200, ts.WithToken(token(t, "read-only")).Get("/metrics/prometheus").Status)
	require.True(t, httpapi.RuleOf(ts.OpenAPI.Paths["/metrics/prometheus"].Get).IsServerWide())
}

// A console calls these routes.
func TestIdentityRoutes(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	require.JSONEq(t, `{"user_id":"standalone","email":null,"tenant_slug":"local","is_operator":true,"operator_enabled":true,"operator_live":true,
		"acting_cluster":{"id":"00000000-0000-0000-0000-000000000001","slug":"local"},
		"clusters":[{"id":"00000000-0000-0000-0000-000000000001","slug":"local","role":"admin","tenant_slug":"local",
			"tenant_id":"00000000-0000-0000-0000-000000000001","status":"active","cell_slug":"local"}],
		"act_cluster_header":"x-queen-act-cluster","role":"admin","cluster":null,"standalone":true}`, string(ts.Get("/auth/me").Body))
	login := ts.Get("/auth/login")
	require.Equal(t, 302, login.Status)
	require.Equal(t, "/", login.Header.Get("Location"))
	require.Equal(t, `{"ok":true}`, string(ts.Post("/auth/logout", "").Body))

	guarded := apitest.NewServerOn(t, ts.DB, apitest.WithJWT)
	for _, caller := range []*apitest.Server{guarded, guarded.WithToken(token(t, "admin"))} {
		me := caller.Get("/auth/me")
		require.Equal(t, 401, me.Status)
		require.JSONEq(t, `{"error":"auth_required","code":"auth_required","retryable":false}`, string(me.Body))
		require.Equal(t, `{"ok":true}`, string(caller.Post("/auth/logout", "").Body))
		require.Equal(t, 200, caller.Get("/auth/login").Status)
		require.Equal(t, "text/html; charset=utf-8", caller.Get("/auth/login").Header.Get("Content-Type"))
	}
}

// The producer is the subject of the token or key, for every way to push. A request body cannot set it.
func TestProducerComesFromTheCredentials(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	ts := apitest.NewServer(t, apitest.WithJWT, func(cfg *api.Config) { cfg.BufferDir = dir })
	alice, nobody := ts.WithToken(token(t, "admin", jwt.MapClaims{"sub": "alice"})), ts.WithToken(token(t, "admin", jwt.MapClaims{"sub": ""}))
	item := `{"queue":"q","payload":%d,"producerSub":"mallory","producer_sub":"mallory"}`
	alice.Push(`{"items":[` + fmt.Sprintf(item, 1) + `]}`)
	nobody.Push(`{"producerSub":"mallory","items":[` + fmt.Sprintf(item, 2) + `]}`)
	alice.Do("POST", "/api/v1/transaction", `{"operations":[{"type":"push","items":[`+fmt.Sprintf(item, 3)+`,`+fmt.Sprintf(item, 4)+`]}]}`)
	alice.SetPaused("/api/v1/system/maintenance", true)
	require.Equal(t, "buffered", alice.Push(`{"items":[` + fmt.Sprintf(item, 5) + `]}`)[0].Status)
	require.Equal(t, "buffered", nobody.Push(`{"items":[` + fmt.Sprintf(item, 6) + `]}`)[0].Status)
	alice.SetPaused("/api/v1/system/maintenance", false)
	alice.ReplaySpool()
	got := alice.Pop("q", "batch=10&subscriptionMode=all")
	producers := map[string]string{}
	for _, m := range got.Messages {
		data, err := json.Marshal(m.Data)
		require.NoError(t, err)
		producers[string(data)] = "nobody"
		if m.ProducerSub != nil {
			producers[string(data)] = *m.ProducerSub
		}
	}
	require.Equal(t, map[string]string{"1": "alice", "2": "nobody", "3": "alice", "4": "alice", "5": "alice", "6": "nobody"}, producers)
}

func TestTenantHeaderSelectsTheTenant(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(cfg *api.Config) { cfg.TenancyHeader, cfg.TrustedProxy, cfg.APIKeys = true, true, true })
	key, foreign := ts.CreateAPIKey("k", "admin", ""), ts.CreateAPIKey("k", "admin", apitest.TenantB)
	own := ts.WithToken(key)
	own.Configure(`{"queue":"q"}`)
	names := func(as *apitest.Server) string {
		r := as.Get("/api/v1/resources/queues")
		require.Equal(t, 200, r.Status, "%s", r.Body)
		return string(r.Body)
	}
	require.Contains(t, names(own), `"q"`)
	for _, same := range []string{"", "  ", apitest.TenantA} {
		require.Contains(t, names(own.WithHeader("x-queen-tenant", same)), `"q"`)
	}
	for _, bad := range []string{"x", "default", "{" + apitest.TenantB + "}", "urn:uuid:" + apitest.TenantB, strings.ReplaceAll(apitest.TenantB, "-", ""), apitest.TenantB + "0"} {
		r := own.WithHeader("x-queen-tenant", bad).Get("/api/v1/resources/queues")
		require.Equal(t, 400, r.Status, bad)
		require.JSONEq(t, `{"error":"invalid x-queen-tenant header (must be a UUID)","code":"QN400","retryable":false}`, string(r.Body))
		require.Equal(t, 200, own.WithHeader("x-queen-tenant", bad).Get("/api/v1/system/maintenance").Status, "not read where no tenant matters")
	}
	// A key cannot name a tenant that is not its own, the nil one included.
	for _, other := range []string{apitest.TenantB, "00000000-0000-0000-0000-000000000000"} {
		require.Equal(t, 403, own.WithHeader("x-queen-tenant", other).Get("/api/v1/resources/queues").Status)
	}
	require.NotContains(t, names(ts.WithToken(foreign)), `"q"`)
	require.NotContains(t, names(ts.WithToken(foreign).WithHeader("x-queen-tenant", apitest.TenantB)), `"q"`)
	require.Equal(t, 403, ts.WithToken(foreign).WithHeader("x-queen-tenant", apitest.TenantA).Get("/api/v1/resources/queues").Status)
	two := *own
	two.Header = own.Header.Clone()
	two.Header["X-Queen-Tenant"] = []string{apitest.TenantA, apitest.TenantB}
	require.Equal(t, 400, two.Get("/api/v1/resources/queues").Status)

	// The nil tenant is one of its own, and the header is not read unless that was asked for.
	open := apitest.NewServerOn(t, ts.DB, func(cfg *api.Config) { cfg.TenancyHeader, cfg.TrustedProxy = true, true })
	require.NotContains(t, names(open.WithHeader("x-queen-tenant", "00000000-0000-0000-0000-000000000000")), `"q"`)
	off := apitest.NewServerOn(t, ts.DB)
	require.Contains(t, names(off.WithHeader("x-queen-tenant", "nonsense")), `"q"`)
	// Two tenants of one server push and pop side by side, also through one flush.
	for _, tenant := range []string{apitest.TenantA, apitest.TenantB} {
		open.WithHeader("x-queen-tenant", tenant).Push(`{"items":[{"queue":"same","payload":"` + tenant + `"}]}`)
	}
	for _, tenant := range []string{apitest.TenantA, apitest.TenantB} {
		got := open.WithHeader("x-queen-tenant", tenant).Pop("same", "subscriptionMode=all&batch=10")
		require.Len(t, got.Messages, 1)
		require.Equal(t, tenant, got.Messages[0].Data)
		require.Equal(t, "completed", open.WithHeader("x-queen-tenant", tenant).CompleteAll(got))
	}
}

// Each key has its own allowance; probes have none.
func TestRateLimitAppliesToEachKey(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(cfg *api.Config) { cfg.APIKeys, cfg.RateLimit, cfg.RateBurst = true, 0.02, 3 })
	one, other := ts.WithToken(ts.CreateAPIKey("one", "read-only", "")), ts.WithToken(ts.CreateAPIKey("other", "read-only", ""))
	began := time.Now()
	for range 3 {
		require.Equal(t, 200, one.Get("/api/v1/messages").Status)
	}
	r := one.Get("/api/v1/messages")
	elapsed := time.Since(began)
	require.Equal(t, 429, r.Status)
	require.JSONEq(t, `{"error":"too many calls, slow down","code":"QN429","retryable":true}`, string(r.Body))
	// The next call is allowed 50 s after the first.
	retryAfter, err := strconv.Atoi(r.Header.Get("Retry-After"))
	require.NoError(t, err)
	require.GreaterOrEqual(t, retryAfter, int(math.Ceil(50-elapsed.Seconds())))
	require.LessOrEqual(t, retryAfter, 50)
	require.Equal(t, 429, one.Post("/api/v1/push", "{").Status, "refused calls count, whatever they are")
	require.Equal(t, 200, other.Get("/api/v1/messages").Status)
	require.Equal(t, 200, one.Get("/health").Status)
	require.Equal(t, 401, ts.Get("/api/v1/messages").Status)

	// Without keys, each client address has its own allowance.
	open := apitest.NewServerOn(t, ts.DB, func(cfg *api.Config) { cfg.RateLimit = 0.02 })
	require.Equal(t, 200, open.Get("/api/v1/messages").Status)
	require.Equal(t, 429, open.Get("/api/v1/messages").Status)
}
