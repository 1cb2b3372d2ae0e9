package integration

import (
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
)

func (b *broker) token(subject, role string, validFor time.Duration) string {
	claims := jwt.MapClaims{"sub": subject, "role": role, "exp": time.Now().Add(validFor).Unix()}
	signed, err := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString([]byte(apitest.JWTSecret))
	require.NoError(b.T, err)
	return signed
}

func bearerRequests(token string) (handshake, login kmsg.Request) {
	return &kmsg.SASLHandshakeRequest{Version: 1, Mechanism: "OAUTHBEARER"},
		&kmsg.SASLAuthenticateRequest{Version: 2, SASLAuthBytes: []byte("n,,\x01auth=Bearer " + token + "\x01\x01")}
}

// present logs in, or renews the login. It returns the error and the lifetime of the session.
func (s socket) present(token string) (string, time.Duration) {
	s.t.Helper()
	handshake, login := bearerRequests(token)
	require.Empty(s.t, named(ask[*kmsg.SASLHandshakeResponse](s, handshake).ErrorCode))
	response := ask[*kmsg.SASLAuthenticateResponse](s, login)
	return named(response.ErrorCode), time.Duration(response.SessionLifetimeMillis) * time.Millisecond
}

func TestOnlyAClientThatRenewsItsTokenKeepsItsConnection(t *testing.T) {
	t.Parallel()
	b := newBroker(t, apitest.WithJWT, func(c *api.Config) { c.JWT.ClockSkew = 0 })
	b.createTopic("t", 1)
	var early, late, never socket
	var short string
	// On a busy machine, a token can expire before it has been used.
	for validFor, usable := 2*time.Second, false; !usable; validFor *= 2 {
		early, late, never, short, usable = b.dial(), b.dial(), b.dial(), b.token("app", "read-only", validFor), true
		for _, s := range []socket{early, late, never} {
			failure, lifetime := s.present(short)
			usable = usable && failure == ""
			require.True(t, !usable || lifetime > 0 && lifetime <= validFor, "the lifetime is %s", lifetime)
		}
	}
	failure, lifetime := early.present(b.token("app", "read-write", 1000*time.Hour))
	require.Equal(t, []any{"", 24 * time.Hour}, []any{failure, lifetime})
	b.Await("the first token has expired", func() bool {
		_, err := b.Auth.Verify(t.Context(), short, "")
		return err != nil
	})
	require.Equal(t, produced{"", 0}, early.produce("t", notIdempotent, "1"), "the new token's role applies")

	// The Java client renews only when it has a request to send.
	failure, _ = late.present(b.token("app", "read-write", time.Hour))
	require.Empty(t, failure)
	require.Equal(t, produced{"", 1}, late.produce("t", notIdempotent, "2"))

	request := fetchRequest("t", 0)
	never.send(request)
	require.Nil(t, never.receive(request))
}

func TestARenewalCannotChangeTheCaller(t *testing.T) {
	t.Parallel()
	b := newBroker(t, apitest.WithJWT, withKeys)
	b.createTopic("t", 1)
	first, foreign := b.token("key:app", "admin", time.Hour), b.CreateAPIKey("app", "admin", apitest.TenantB)
	for what, renewed := range map[string]string{
		"another subject": b.token("other", "admin", time.Hour),
		"another tenant":  foreign,
		"expired":         b.token("key:app", "admin", -time.Hour),
	} {
		s := b.dial()
		failure, _ := s.present(first)
		require.Empty(t, failure)
		handshake, login := bearerRequests(renewed)
		before, after := produceRequest("t", 0, encodeBatch(notIdempotent, "1")), produceRequest("t", 0, encodeBatch(notIdempotent, "2"))
		s.send(before, handshake, login, after)
		require.Empty(t, resultOf(s.receive(before)).error, what)
		require.Zero(t, s.receive(handshake).(*kmsg.SASLHandshakeResponse).ErrorCode, what)
		require.Equal(t, "SASL_AUTHENTICATION_FAILED", named(s.receive(login).(*kmsg.SASLAuthenticateResponse).ErrorCode), what)
		require.Nil(t, s.receive(after), what)
	}
	require.Equal(t, 3, b.StoredCount(), "nothing is stored after a failed renewal")
	_, lifetime := b.dial().present(foreign)
	require.Zero(t, lifetime, "an API key needs no renewal")
}
