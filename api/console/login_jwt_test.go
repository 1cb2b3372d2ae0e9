package console_test

import (
	"crypto/ed25519"
	"encoding/base64"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
)

// identityProvider publishes a key set, and returns a site that trusts it and a function that signs its tokens.
func identityProvider(t *testing.T) (site, func(claims jwt.MapClaims) string) {
	public, private, err := ed25519.GenerateKey(nil)
	require.NoError(t, err)
	provider := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"keys":[{"kty":"OKP","crv":"Ed25519","kid":"first","x":%q}]}`, base64.RawURLEncoding.EncodeToString(public))
	}))
	t.Cleanup(provider.Close)
	s := newSite(t, func(cfg *api.Config) {
		cfg.JWT.Enabled, cfg.JWT.Algorithm, cfg.JWT.KeySetURL, cfg.JWT.Issuer, cfg.JWT.Audience = true, "EdDSA", provider.URL, "staff", "regent"
	})
	return s, func(claims jwt.MapClaims) string {
		all := jwt.MapClaims{"iss": "staff", "aud": "regent", "sub": "on-call", "role": "admin", "exp": time.Now().Add(time.Hour).Unix()}
		maps.Copy(all, claims)
		token := jwt.NewWithClaims(jwt.SigningMethodEdDSA, all)
		token.Header["kid"] = "first"
		signed, err := token.SignedString(private)
		require.NoError(t, err)
		return signed
	}
}

// logIn returns a browser that has submitted the token.
func (s site) logIn(token string) site {
	s.t.Helper()
	accepted := s.send(http.MethodPost, "login", "token="+url.QueryEscape(token))
	require.Equal(s.t, http.StatusSeeOther, accepted.Code, accepted.text())
	cookie, _, _ := strings.Cut(accepted.Header().Get("Set-Cookie"), ";")
	return s.with("Cookie", cookie)
}

func TestLoginWithTheTokenOfAnIdentityProvider(t *testing.T) {
	s, sign := identityProvider(t)
	expired := sign(jwt.MapClaims{"exp": time.Now().Add(-time.Hour).Unix()})
	for reason, token := range map[string]string{
		"expired":  expired,
		"audience": sign(jwt.MapClaims{"aud": "another service"}),
		"issuer":   sign(jwt.MapClaims{"iss": "customers"}),
		"role":     sign(jwt.MapClaims{"role": "write-only"}),
		"too long": sign(jwt.MapClaims{"groups": strings.Repeat("x", 4000)}),
	} {
		rejected := s.send(http.MethodPost, "login", "token="+token)
		require.Regexp(t, "(?i)Login failed.*"+reason, rejected.text())
		require.Empty(t, rejected.Header().Get("Set-Cookie"), reason)
	}

	admin := s.logIn(sign(nil))
	admin.ok(admin.submit(admin.get("create-queue"), "queue", "orders"))
	require.Contains(t, s.log.String(), "subject=on-call")
	require.Equal(t, http.StatusUnauthorized, admin.get("/api/v1/whoami").Code, "the API ignores the cookie")

	viewer := s.logIn(sign(jwt.MapClaims{"sub": "viewer", "role": "staff", "roles": []string{"read-only"}}))
	require.Regexp(t, `orders.*viewer|viewer.*orders`, viewer.text("queues"))
	require.Equal(t, http.StatusForbidden, viewer.send(http.MethodPost, "create-queue", "queue=other").Code)

	ended := s.with("Cookie", "regent_token="+expired)
	require.Equal(t, "login?next=queues", ended.get("queues").Header().Get("Location"))
	require.Equal(t, http.StatusUnauthorized, ended.with("HX-Request", "true").get("queues?panel=queues").Code)
	require.Contains(t, s.with("Authorization", "Bearer "+sign(nil)).text("queues"), "on-call", "a proxy can send the token")
}

func TestLoginAcceptsATokenAsItIsPasted(t *testing.T) {
	s, sign := identityProvider(t)
	token := sign(nil)
	for _, pasted := range []string{" " + token + "\n", "Bearer " + token, "bearer  " + token} {
		require.Contains(t, s.logIn(pasted).text("queues"), "on-call")
	}
}
