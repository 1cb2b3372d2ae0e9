package integration

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/rsa"
	"encoding/base64"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
)

// token signs claims; "" as a role leaves it out.
func token(t testing.TB, role string, claims ...jwt.MapClaims) string {
	all := jwt.MapClaims{}
	if role != "" {
		all["role"] = role
	}
	for _, more := range claims {
		maps.Copy(all, more)
	}
	return signed(t, jwt.SigningMethodHS256, []byte(apitest.JWTSecret), nil, all)
}

func signed(t testing.TB, method jwt.SigningMethod, key any, header map[string]any, claims jwt.MapClaims) string {
	t.Helper()
	unsigned := jwt.NewWithClaims(method, claims)
	maps.Copy(unsigned.Header, header)
	text, err := unsigned.SignedString(key)
	require.NoError(t, err)
	return text
}

// Each kind of invalid token has its own error message.
func TestInvalidTokensAreRejectedWithTheirReason(t *testing.T) {
	t.Parallel()
	_, private, err := ed25519.GenerateKey(rand.Reader)
	require.NoError(t, err)
	rsaKey, err := rsa.GenerateKey(rand.Reader, 2048)
	require.NoError(t, err)
	ts := apitest.NewServer(t, apitest.WithJWT, func(cfg *api.Config) { cfg.JWT.Issuer, cfg.JWT.Audience = "the issuer", "regent" })
	now := time.Now()
	good := jwt.MapClaims{"iss": "the issuer", "aud": "regent", "exp": now.Add(time.Minute).Unix()}
	with := func(name string, value any) string { return token(t, "admin", good, jwt.MapClaims{name: value}) }
	encode := func(text string) string { return base64.RawURLEncoding.EncodeToString([]byte(text)) }
	parts := strings.Split(token(t, "admin", good), ".")
	for name, c := range map[string]struct{ header, want string }{
		"good":                          {"Bearer " + with("x", 1), ""},
		"lower case":                    {"bearer " + with("x", 1), ""},
		"bare":                          {with("x", 1), ""},
		"audience of many":              {"Bearer " + with("aud", []string{"other", "regent"}), ""},
		"expired within the clock skew": {"Bearer " + with("exp", now.Add(-20*time.Second).Unix()), ""},
		"roles in an array":             {"Bearer " + token(t, "", good, jwt.MapClaims{"roles": []any{"x", 1, "read-only"}}), ""},
		"no expiry":                     {"Bearer " + token(t, "admin", jwt.MapClaims{"iss": "the issuer", "aud": "regent"}), ""},
		"none":                          {"", "Authentication required"},
		"only the scheme":               {"Bearer", "Authentication required"},
		"empty":                         {"Bearer   ", "Authentication required"},
		"no token":                      {"Bearer abc", "Bad token header"},
		"basic":                         {"Basic dXNlcjpwYXNz", "Bad token header"},
		"no algorithm":                  {"Bearer " + encode(`{"typ":"JWT"}`) + "." + parts[1] + "." + parts[2], "Bad token header"},
		"critical header":               {"Bearer " + signed(t, jwt.SigningMethodHS256, []byte(apitest.JWTSecret), map[string]any{"crit": []string{"b64"}}, good), "Bad token header"},
		"alg none":                      {"Bearer " + encode(`{"alg":"none"}`) + "." + parts[1] + ".", "Unsupported token algorithm"},
		"alg NONE":                      {"Bearer " + encode(`{"alg":"NONE"}`) + "." + parts[1] + ".", "Unsupported token algorithm"},
		"alg in lower case":             {"Bearer " + encode(`{"alg":"hs256"}`) + "." + parts[1] + "." + parts[2], "Unsupported token algorithm"},
		"HS384":                         {"Bearer " + signed(t, jwt.SigningMethodHS384, []byte(apitest.JWTSecret), nil, good), "Unsupported token algorithm"},
		"EdDSA":                         {"Bearer " + signed(t, jwt.SigningMethodEdDSA, private, nil, good), "Unsupported token algorithm"},
		"RS256":                         {"Bearer " + signed(t, jwt.SigningMethodRS256, rsaKey, nil, good), "Unsupported token algorithm"},
		"other secret":                  {"Bearer " + signed(t, jwt.SigningMethodHS256, []byte("another"), nil, good), "Invalid token signature"},
		"changed claims":                {"Bearer " + parts[0] + "." + encode(`{"role":"admin"}`) + "." + parts[2], "Invalid token signature"},
		"no signature":                  {"Bearer " + parts[0] + "." + parts[1] + ".", "Invalid token signature"},
		"expired":                       {"Bearer " + with("exp", now.Add(-31*time.Second).Unix()), "Token has expired"},
		"not yet":                       {"Bearer " + with("nbf", now.Add(time.Minute).Unix()), "Token not yet valid"},
		"issued in the future":          {"Bearer " + with("iat", now.Add(time.Minute).Unix()), "Token issued in the future"},
		"other issuer":                  {"Bearer " + with("iss", "x"), "Invalid token issuer"},
		"other audience":                {"Bearer " + with("aud", []string{"x", "y"}), "Invalid token audience"},
		"no audience":                   {"Bearer " + token(t, "admin", jwt.MapClaims{"iss": "the issuer"}), "Invalid token audience"},
		"expiry as a text":              {"Bearer " + with("exp", "never"), "Invalid token signature"},
		"subject with a NUL":            {"Bearer " + with("sub", "a\x00b"), "Invalid token subject"},
		"unknown key":                   {"Bearer " + api.KeyPrefix + "unknown", "Unknown API key"},
	} {
		r := ts.WithHeader("Authorization", c.header).Get("/api/v1/messages")
		if c.want == "" {
			require.Equal(t, 200, r.Status, "%s: %s", name, r.Body)
			continue
		}
		require.Equal(t, 401, r.Status, "%s: %s", name, r.Body)
		require.JSONEq(t, fmt.Sprintf(`{"error":%q,"code":"QN401","retryable":false}`, c.want), string(r.Body), name)
	}
	two := *ts
	two.Header = http.Header{"Authorization": {"Bearer " + with("x", 1), "Bearer " + with("x", 2)}}
	require.Equal(t, 401, two.Get("/api/v1/messages").Status, "two headers: which one counted would be a guess")
}

func TestAPIKeysAreCheckedCachedAndRevoked(t *testing.T) {
	t.Parallel()
	const keyFresh, keyStale = 10 * time.Second, 15 * time.Minute
	ts, link := apitest.NewServerWithLink(t, func(cfg *api.Config) { cfg.APIKeys = true })
	writer, admin, foreign := ts.CreateAPIKey("shop", "write-only", ""), ts.CreateAPIKey("ops", "admin", ""), ts.CreateAPIKey("ops", "admin", apitest.TenantB)
	require.Equal(t, 401, ts.Get("/api/v1/messages").Status)
	require.Equal(t, 403, ts.WithToken(writer).Get("/api/v1/messages").Status)
	require.Equal(t, 201, ts.WithToken(writer).Post("/api/v1/push", `{"items":[{"queue":"q","payload":1}]}`).Status)
	got := ts.WithToken(admin).Pop("q", "subscriptionMode=all")
	require.Equal(t, "key:shop", *got.Messages[0].ProducerSub)
	// A key works for its tenant only, and not on the whole server unless that is the default one.
	require.Equal(t, `{"queues" : []}`, string(ts.WithToken(foreign).Get("/api/v1/resources/queues").Body))
	require.Equal(t, 403, ts.WithToken(foreign).Get("/api/v1/system/maintenance").Status)
	require.Equal(t, 200, ts.WithToken(admin).Get("/api/v1/system/maintenance").Status)
	// A token is rejected where only keys are accepted, and so is a key with an extra character.
	require.Equal(t, "Bad token header", ts.WithToken(token(t, "admin")).Get("/api/v1/dlq").Failure(t).Text)
	require.Equal(t, "Unknown API key", ts.WithToken(admin+"x").Get("/api/v1/dlq").Failure(t).Text)

	// The last use is noted once a minute.
	used := func() (n int) {
		return ts.QueryInt("SELECT count(*) FROM queen.api_keys WHERE last_used_at > now() - interval '1 minute'")
	}
	require.Equal(t, 3, used())
	ts.Exec("UPDATE queen.api_keys SET last_used_at = now() - interval '50 seconds'")
	before := ts.QueryInt("SELECT count(*) FROM queen.api_keys WHERE last_used_at < now() - interval '40 seconds'")
	ts.Auth.AgeKeys(keyStale)
	require.Equal(t, 200, ts.WithToken(admin).Get("/api/v1/dlq").Status)
	require.Equal(t, before, ts.QueryInt("SELECT count(*) FROM queen.api_keys WHERE last_used_at < now() - interval '40 seconds'"))
	ts.Exec("UPDATE queen.api_keys SET last_used_at = now() - interval '61 seconds'")
	ts.Auth.AgeKeys(keyStale)
	require.Equal(t, 200, ts.WithToken(admin).Get("/api/v1/dlq").Status)
	require.Equal(t, 1, used())

	// Revoked: at once for a server that has not seen it, within keyFresh for one that has.
	ts.Exec("SELECT queen.revoke_api_key_v1('ops')")
	require.Equal(t, 200, ts.WithToken(admin).Get("/api/v1/dlq").Status)
	ts.Auth.AgeKeys(keyFresh)
	require.Equal(t, 401, ts.WithToken(admin).Get("/api/v1/dlq").Status)
	require.Equal(t, 1, ts.QueryInt("SELECT count(*) FROM queen.api_keys WHERE revoked_at IS NOT NULL"), "the other tenant's key of that name stays")
	require.Equal(t, 403, ts.WithToken(foreign).Get("/api/v1/system/maintenance").Status)
	require.Zero(t, ts.QueryInt("SELECT count(*) FROM queen.api_keys k WHERE k::text LIKE '%rgk_%'"))

	// While the database is unavailable a key that was seen lately continues working: pushes go to the spool.
	require.Equal(t, 403, ts.WithToken(writer).Get("/api/v1/dlq").Status)
	ts.Auth.AgeKeys(keyStale - time.Minute)
	link.SetDown(true)
	require.Equal(t, 403, ts.WithToken(writer).Get("/api/v1/dlq").Status)
	ts.Auth.AgeKeys(keyStale)
	require.Equal(t, 503, ts.WithToken(writer).Get("/api/v1/dlq").Status)
	link.SetDown(false)
	require.Equal(t, 403, ts.WithToken(writer).Get("/api/v1/dlq").Status)
}

func TestCredentialsAreNeverLoggedOrReturned(t *testing.T) {
	t.Parallel()
	var log apitest.LogBuffer
	ts := apitest.NewLoggingServer(t, &log, slog.LevelDebug, apitest.WithJWT)
	good, foreign, key := token(t, "admin"), signed(t, jwt.SigningMethodHS256, []byte("another"), nil, jwt.MapClaims{"role": "admin"}), ts.CreateAPIKey("k", "admin", "")
	real := ts.Pool.Pgx().Config().ConnConfig.Password
	for _, secret := range []string{good, foreign, key, key + "x", "rgk_short", "Basic abcdefghijk"} {
		for _, target := range []string{"/api/v1/messages", "/api/v1/nothing", "/api/v1/messages/not-a-uuid/x", "/auth/me"} {
			r := ts.WithToken(secret).Get(target)
			require.NotContains(t, string(r.Body), secret)
		}
		_ = ts.WithToken(secret).Post("/api/v1/push", "{")
	}
	ts.Auth.AgeKeys(time.Hour)
	ts.Pool.Pgx().Close()
	require.Equal(t, 503, ts.WithToken(key).Get("/api/v1/messages").Status)
	require.Contains(t, log.String(), "call failed", "the test reads the server's log")
	for _, secret := range []string{good, foreign, key, apitest.JWTSecret, "rgk_", "eyJ", real} {
		require.True(t, secret == "" || !strings.Contains(log.String(), secret), log.String())
	}
}
