package kafka

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/wire"
)

var mechanisms = []string{"PLAIN", "OAUTHBEARER"}

// maxSessionLifetime limits the time after which a client is told to log in again. The timers of Node.js fire at once
// if they are set to more than 24 days.
const maxSessionLifetime = 24 * time.Hour

// loginState is how far a connection has come with SASL.
//
//	awaitingHandshake → awaitingToken, awaitingRawToken  SaslHandshake of version 1 or 0 names a known mechanism
//	awaitingToken     → loggedIn                         SaslAuthenticate has a valid credential
//	awaitingRawToken  → loggedIn                         the next frame, which has no header, is a valid credential
//	loggedIn          → awaitingToken                    SaslHandshake of version 1 begins a renewal; the old credential
//	                                                     still applies, and the new one must identify the same caller
//	all               → failed                           anything else is wrong; the connection is closed
type loginState uint8

const (
	awaitingHandshake loginState = iota
	awaitingToken
	awaitingRawToken
	loggedIn
	failed
)

type login struct {
	state      loginState
	deadline   time.Time // for reaching loggedIn, if credentials are required
	mechanism  string
	credential string
	caller     *auth.Caller // as the latest login found it; nil before the first and after a failure
}

// fail keeps the requests that are read before the connection closes from running.
func (l *login) fail() { l.state, l.caller = failed, nil }

func (c *connection) isAnonymous() bool { return c.Auth.Required() && c.login.caller == nil }

// identify returns the caller of a request. The credential is checked again each time, so that a revoked key or an
// expired token ends the connection. It waits while the caller is over the rate limit.
func (c *connection) identify() (*auth.Caller, error) {
	if c.isAnonymous() {
		return nil, errors.New("the client has not logged in; set security.protocol to SASL_PLAINTEXT or SASL_SSL, " +
			"sasl.mechanism to PLAIN, and an API key or token as the password")
	}
	address := c.socket.RemoteAddr().String()
	caller, err := c.Auth.Verify(context.Background(), c.login.credential, address)
	if err != nil {
		return nil, fmt.Errorf("check the credential again: %w", err)
	}
	c.Auth.AwaitTurn(c.ctx, caller, address)
	return caller, nil
}

// saslHandshake answers SaslHandshake, versions 0 to 1.
//
// Differences from Kafka: there is no SCRAM or GSSAPI, and a renewal may use the other mechanism.
func (r *request) saslHandshake(in *kmsg.SASLHandshakeRequest, out *kmsg.SASLHandshakeResponse) (err error) {
	out.SupportedMechanisms = mechanisms
	switch isRenewal := r.login.state == loggedIn && in.Version >= 1; {
	case r.login.state != awaitingHandshake && !isRenewal:
		err = refuse(kerr.IllegalSaslState, "the connection has already made a SASL handshake")
	case !slices.Contains(mechanisms, in.Mechanism):
		err = refuse(kerr.UnsupportedSaslMechanism, "set sasl.mechanism to PLAIN or OAUTHBEARER")
	case in.Version == 0:
		r.login.state = awaitingRawToken
	default:
		r.login.state = awaitingToken
	}
	if r.login.mechanism, out.ErrorCode = in.Mechanism, r.code(err, in.Mechanism); err != nil {
		r.login.fail()
	}
	return err
}

// saslAuthenticate answers SaslAuthenticate, versions 0 to 2.
//
// Differences from Kafka: a session lasts as long as its token, also with PLAIN. If the credential cannot be checked
// now, the connection is closed without a response, because clients give up after any error in this one.
func (r *request) saslAuthenticate(in *kmsg.SASLAuthenticateRequest, out *kmsg.SASLAuthenticateResponse) error {
	err := refuse(kerr.IllegalSaslState, "SaslAuthenticate must directly follow SaslHandshake")
	if r.login.state == awaitingToken {
		err = r.authenticate(string(in.SASLAuthBytes))
	} else if r.isAnonymous() {
		err = errors.New(err.Error()) // Kafka does not answer an unexpected request before the login
	}
	if err != nil {
		r.login.fail()
	} else if expires := r.login.caller.Expires(); !expires.IsZero() {
		out.SessionLifetimeMillis = max(min(time.Until(expires), maxSessionLifetime).Milliseconds(), 1) // 0 is unlimited
	}
	if errors.As(err, new(*refusal)) {
		out.ErrorCode, out.ErrorMessage = r.describe(err, r.login.mechanism)
	}
	return err
}

func (c *connection) authenticateRaw(token []byte) reply {
	err := c.authenticate(string(token))
	return func() ([]byte, error) {
		if err != nil {
			return nil, err
		}
		return make([]byte, 4), nil
	}
}

// authenticate checks the first message of PLAIN (RFC 4616) or OAUTHBEARER (RFC 7628). The user name is ignored.
func (c *connection) authenticate(message string) error {
	var credential string
	if parts := strings.Split(message, "\x00"); c.login.mechanism == "PLAIN" && len(parts) == 3 {
		credential = parts[2]
	} else if _, rest, found := strings.Cut(message, "\x01auth="); c.login.mechanism == "OAUTHBEARER" && found {
		credential, _, _ = strings.Cut(rest, "\x01")
	}
	previous := c.login.caller
	c.login.fail()
	caller, err := c.Auth.Verify(context.Background(), credential, c.socket.RemoteAddr().String())
	if errors.Is(err, auth.ErrNoKeySet) {
		return errors.New("the token cannot be checked, because the key set of JWT_JWKS_URL cannot be fetched")
	}
	if rejected, ok := errors.AsType[*wire.Error](err); ok && slices.Contains([]int{http.StatusUnauthorized, http.StatusForbidden}, rejected.GetStatus()) {
		return refuse(kerr.SaslAuthenticationFailed, "%s; the password must be an API key or a token", rejected.Error())
	} else if err != nil {
		return err
	}
	if previous != nil && !previous.Is(caller) {
		return refuse(kerr.SaslAuthenticationFailed, "a renewed credential must have the same subject and tenant; open a new connection instead")
	}
	c.login.state, c.login.credential, c.login.caller = loggedIn, credential, caller
	return nil
}
