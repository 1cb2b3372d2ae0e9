package auth

import (
	"bytes"
	"crypto"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"log/slog"
	"maps"
	"math/big"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"
)

func signed(t testing.TB, method jwt.SigningMethod, key any, header map[string]any, claims jwt.MapClaims) string {
	t.Helper()
	unsigned := jwt.NewWithClaims(method, claims)
	maps.Copy(unsigned.Header, header)
	text, err := unsigned.SignedString(key)
	require.NoError(t, err)
	return text
}

// keySet serves public keys that a test can replace, and counts the fetches.
type keySet struct {
	keys    atomic.Pointer[[]map[string]string]
	fetches atomic.Int64
	web     *httptest.Server
}

func newKeySet(t *testing.T, keys ...map[string]string) *keySet {
	k := &keySet{}
	k.keys.Store(&keys)
	k.web = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		k.fetches.Add(1)
		_ = json.NewEncoder(w).Encode(map[string]any{"keys": *k.keys.Load()})
	}))
	t.Cleanup(k.web.Close)
	return k
}

func rsaJWK(kid string, key *rsa.PrivateKey) map[string]string {
	encode := base64.RawURLEncoding.EncodeToString
	return map[string]string{"kty": "RSA", "kid": kid, "n": encode(key.N.Bytes()), "e": encode(big.NewInt(int64(key.E)).Bytes())}
}

func edJWK(kid string, key ed25519.PublicKey) map[string]string {
	return map[string]string{"kty": "OKP", "crv": "Ed25519", "kid": kid, "x": base64.RawURLEncoding.EncodeToString(key)}
}

func pemOf(t *testing.T, key crypto.PublicKey) string {
	der, err := x509.MarshalPKIXPublicKey(key)
	require.NoError(t, err)
	return string(pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: der}))
}

func testVerifier(t *testing.T, change func(*JWTConfig)) *verifier {
	t.Helper()
	cfg := DefaultJWT()
	cfg.Enabled = true
	change(&cfg)
	if cfg.KeySetURL != "" && cfg.Audience == "" {
		cfg.Audience = "none"
	}
	v, err := newVerifier(cfg, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	t.Cleanup(v.stop)
	return v
}

// A public key is never used as a shared secret, whatever algorithm the token names.
func TestPublicKeysAndKeySets(t *testing.T) {
	t.Parallel()
	edPublic, edPrivate, err := ed25519.GenerateKey(rand.Reader)
	require.NoError(t, err)
	rsaKey, err := rsa.GenerateKey(rand.Reader, 2048)
	require.NoError(t, err)
	other, err := rsa.GenerateKey(rand.Reader, 2048)
	require.NoError(t, err)
	claims := jwt.MapClaims{"sub": "me", "role": "admin"}
	kid := func(id string) map[string]any { return map[string]any{"kid": id} }
	refused := func(v *verifier, raw string) string {
		_, err := v.verify(t.Context(), raw)
		if err == nil {
			return ""
		}
		return err.Error()
	}

	byPEM := testVerifier(t, func(c *JWTConfig) { c.Algorithm, c.PublicKey = "RS256", pemOf(t, &rsaKey.PublicKey) })
	for _, method := range []jwt.SigningMethod{jwt.SigningMethodRS256, jwt.SigningMethodRS384, jwt.SigningMethodRS512} {
		require.Empty(t, refused(byPEM, signed(t, method, rsaKey, nil, claims)), "RS256 takes all three")
	}
	require.Equal(t, "Invalid token signature", refused(byPEM, signed(t, jwt.SigningMethodRS256, other, nil, claims)))
	require.Equal(t, "Unsupported token algorithm", refused(byPEM, signed(t, jwt.SigningMethodPS256, rsaKey, nil, claims)))
	require.Equal(t, "Unsupported token algorithm", refused(byPEM, signed(t, jwt.SigningMethodEdDSA, edPrivate, nil, claims)))
	only512 := testVerifier(t, func(c *JWTConfig) {
		c.Algorithm, c.PublicKey = "RS512", strings.ReplaceAll(pemOf(t, &rsaKey.PublicKey), "\n", `\n`)
	})
	require.Equal(t, "Unsupported token algorithm", refused(only512, signed(t, jwt.SigningMethodRS256, rsaKey, nil, claims)))
	require.Empty(t, refused(only512, signed(t, jwt.SigningMethodRS512, rsaKey, nil, claims)))

	// The classic confusion: the public key's text as the secret of HS256.
	confusable := testVerifier(t, func(c *JWTConfig) { c.Algorithm, c.PublicKey = "auto", pemOf(t, &rsaKey.PublicKey) })
	for _, secret := range [][]byte{[]byte(pemOf(t, &rsaKey.PublicKey)), {}, rsaKey.N.Bytes()} {
		raw := signed(t, jwt.SigningMethodHS256, secret, nil, claims)
		require.Equal(t, "Unsupported token algorithm", refused(confusable, raw))
		require.Equal(t, "Unsupported token algorithm", refused(byPEM, raw))
	}
	require.Equal(t, "Unsupported token algorithm", refused(confusable, signed(t, jwt.SigningMethodEdDSA, edPrivate, nil, claims)), "an RSA key verifies no EdDSA")

	set := newKeySet(t, edJWK("ed", edPublic), map[string]string{"kty": "oct", "kid": "shared", "k": "c2VjcmV0"}, rsaJWK("r1", rsaKey))
	v := testVerifier(t, func(c *JWTConfig) { c.Algorithm, c.KeySetURL = "auto", set.web.URL })
	require.Empty(t, refused(v, signed(t, jwt.SigningMethodEdDSA, edPrivate, kid("ed"), claims)))
	require.Empty(t, refused(v, signed(t, jwt.SigningMethodEdDSA, edPrivate, nil, claims)), "no kid")
	require.Empty(t, refused(v, signed(t, jwt.SigningMethodRS384, rsaKey, kid("r1"), claims)))
	require.Equal(t, "Unsupported token algorithm", refused(v, signed(t, jwt.SigningMethodRS256, rsaKey, kid("ed"), claims)))
	require.Equal(t, "Unsupported token algorithm", refused(v, signed(t, jwt.SigningMethodHS256, []byte("secret"), kid("shared"), claims)))
	require.Equal(t, int64(1), set.fetches.Load())
	// A rotated key is found at once, and a wrong one is looked for once in five seconds.
	set.keys.Store(&[]map[string]string{rsaJWK("r2", other)})
	require.Empty(t, refused(v, signed(t, jwt.SigningMethodRS256, other, kid("r2"), claims)))
	require.Equal(t, "Unknown key ID", refused(v, signed(t, jwt.SigningMethodRS256, other, kid("r3"), claims)))
	require.Equal(t, "Unknown key ID", refused(v, signed(t, jwt.SigningMethodRS256, rsaKey, kid("r1"), claims)), "a withdrawn key is gone")
	require.Equal(t, int64(2), set.fetches.Load(), "the second fetch found r2, the others were throttled")

	// A key set that is unavailable, too large or slow is no reason not to start, and lets nobody in.
	for name, handler := range map[string]http.HandlerFunc{
		"away":  func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(500) },
		"large": func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(bytes.Repeat([]byte(" "), maxKeySet+2)) },
		"slow":  func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() },
	} {
		web := httptest.NewServer(handler)
		v := testVerifier(t, func(c *JWTConfig) { c.Algorithm, c.KeySetURL, c.KeySetWait = "RS256", web.URL, 50*time.Millisecond })
		require.Equal(t, "Unknown key ID", refused(v, signed(t, jwt.SigningMethodRS256, rsaKey, kid("r1"), claims)), name)
		web.Close()
	}
}

// An application that embeds the server may have replaced the transport, with a mock or for tracing. The test changes a
// global variable, so it is not parallel.
func TestKeySetIsFetchedThroughAReplacedDefaultTransport(t *testing.T) {
	public, _, err := ed25519.GenerateKey(rand.Reader)
	require.NoError(t, err)
	text, err := json.Marshal(map[string]any{"keys": []any{edJWK("a", public)}})
	require.NoError(t, err)
	standard := http.DefaultTransport
	t.Cleanup(func() { http.DefaultTransport = standard })
	http.DefaultTransport = http.NewFileTransportFS(fstest.MapFS{"keys": {Data: text}})
	cfg := DefaultJWT()
	cfg.KeySetURL = newKeySet(t).web.URL + "/keys" // this server has none

	remote, stop := watchKeys(cfg, slog.New(slog.DiscardHandler))
	defer stop()

	require.Len(t, *remote.keys.Load(), 1)
}
