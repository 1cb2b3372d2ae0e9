package auth

import (
	"context"
	"crypto"
	"crypto/ed25519"
	"crypto/rsa"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/MicahParks/jwkset"
	"github.com/golang-jwt/jwt/v5"
	"golang.org/x/time/rate"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
)

// maxSubject limits the sub claim, in bytes.
const maxSubject = 255

// Errors that clients receive.
var (
	ErrNoToken   = unauthorized("Authentication required")
	errHeader    = unauthorized("Bad token header")
	errAlgorithm = unauthorized("Unsupported token algorithm")
	errSignature = unauthorized("Invalid token signature")
	errExpired   = unauthorized("Token has expired")
	errNotYet    = unauthorized("Token not yet valid")
	errFuture    = unauthorized("Token issued in the future")
	errIssuer    = unauthorized("Invalid token issuer")
	errAudience  = unauthorized("Invalid token audience")
	errKeyID     = unauthorized("Unknown key ID")
	errSubject   = unauthorized("Invalid token subject")
	errNoSecret  = wire.NewError(http.StatusInternalServerError, "", "HS secret not configured")
	ErrForbidden = wire.NewError(http.StatusForbidden, "", "Insufficient permissions")
	claimErrors  = []struct{ cause, response error }{
		{jwt.ErrTokenExpired, errExpired}, {jwt.ErrTokenNotValidYet, errNotYet}, {jwt.ErrTokenUsedBeforeIssued, errFuture},
		{jwt.ErrTokenInvalidIssuer, errIssuer}, {jwt.ErrTokenInvalidAudience, errAudience},
	}
)

func unauthorized(text string) *wire.Error { return wire.NewError(http.StatusUnauthorized, "", text) }

// verifier verifies JSON web tokens. The key's type must match the token's algorithm, so a public
// key is never used as a shared secret.
type verifier struct {
	cfg      JWTConfig
	accepted []string
	pem      crypto.PublicKey // nil without JWT_PUBLIC_KEY
	set      jwkset.Storage   // nil without JWT_JWKS_URL
	parser   *jwt.Parser
	claims   *jwt.Validator
	stop     func()

	fetch    func(every time.Duration) error // fetches the set now and at this interval; 0 means once
	unknown  sync.Mutex                      // one fetch for unknown keys at a time
	throttle *rate.Limiter
}

// newVerifier returns a verifier and fetches its key set. A failed first fetch is not an error.
func newVerifier(cfg JWTConfig, log *slog.Logger) (*verifier, error) {
	if err := cfg.Check(); err != nil {
		return nil, err
	}
	key, err := cfg.publicKey()
	if err != nil {
		return nil, err
	}
	t := &verifier{cfg: cfg, accepted: accepted(cfg.Algorithm), pem: key, stop: func() {}}
	t.parser = jwt.NewParser(jwt.WithValidMethods(t.accepted), jwt.WithoutClaimsValidation())
	rules := []jwt.ParserOption{jwt.WithLeeway(cfg.ClockSkew), jwt.WithIssuedAt()}
	if cfg.Issuer != "" {
		rules = append(rules, jwt.WithIssuer(cfg.Issuer))
	}
	if cfg.Audience != "" {
		rules = append(rules, jwt.WithAudience(cfg.Audience))
	}
	t.claims = jwt.NewValidator(rules...)
	if len(cfg.Secret) < 32 && cfg.Secret != "" {
		log.Warn("JWT_SECRET is shorter than 32 bytes and may be guessed")
	}
	if cfg.KeySetURL != "" && key == nil {
		err = t.watchKeys(log)
	}
	return t, err
}

// verify returns the caller of a valid token.
func (t *verifier) verify(ctx context.Context, raw string) (*Caller, error) {
	claims := jwt.MapClaims{}
	unverified, _, err := t.parser.ParseUnverified(raw, jwt.MapClaims{})
	var algorithm string
	if unverified != nil {
		algorithm, _ = unverified.Header["alg"].(string)
	}
	switch {
	case algorithm == "" || unverified.Header["crit"] != nil:
		return nil, errHeader
	case !slices.Contains(t.accepted, algorithm):
		return nil, errAlgorithm
	case err != nil:
		return nil, errSignature
	}
	key, err := t.key(ctx, algorithm, unverified.Header["kid"])
	if err != nil {
		return nil, err
	}
	if _, err := t.parser.ParseWithClaims(raw, claims, func(*jwt.Token) (any, error) { return key, nil }); err != nil {
		return nil, errSignature
	}
	if err := t.claims.Validate(claims); err != nil {
		for _, mapping := range claimErrors {
			if errors.Is(err, mapping.cause) {
				return nil, mapping.response
			}
		}
		switch {
		case !errors.Is(err, jwt.ErrTokenRequiredClaimMissing):
			return nil, errSignature
		case t.cfg.Issuer != "" && claims["iss"] == nil:
			return nil, errIssuer
		}
		return nil, errAudience
	}
	return t.callerOf(claims)
}

// key returns the verification key for an algorithm.
func (t *verifier) key(ctx context.Context, algorithm string, kid any) (any, error) {
	switch {
	case algorithm[0] == 'H' && t.cfg.Secret == "":
		return nil, errNoSecret
	case algorithm[0] == 'H':
		return []byte(t.cfg.Secret), nil
	case t.pem == nil && t.set == nil:
		return nil, errAlgorithm
	}
	key, err := t.pem, error(nil)
	if key == nil {
		if key, err = t.fromSet(ctx, kid); err != nil {
			return nil, err
		}
	}
	if private, ok := key.(interface{ Public() crypto.PublicKey }); ok {
		key = private.Public()
	}
	_, isRSA := key.(*rsa.PublicKey)
	_, isEd := key.(ed25519.PublicKey)
	if algorithm[0] == 'R' && isRSA || algorithm[0] == 'E' && isEd {
		return key, nil
	}
	return nil, errAlgorithm
}

// callerOf reads the claims of a verified token.
func (t *verifier) callerOf(claims jwt.MapClaims) (*Caller, error) {
	c := &Caller{tenant: ident.DefaultTenant}
	c.subject, _ = claims["sub"].(string)
	if len(c.subject) > maxSubject || codec.CheckText(c.subject) != "" {
		return nil, errSubject
	}
	names := []string{}
	if name, ok := claims[t.cfg.RoleClaim].(string); ok {
		names = append(names, name)
	}
	list, _ := claims[t.cfg.RolesClaim].([]any)
	for _, each := range list {
		if name, ok := each.(string); ok {
			names = append(names, name)
		}
	}
	for _, name := range names {
		c.roles |= t.role(name)
	}
	return c, nil
}

func (t *verifier) role(name string) roles {
	switch name {
	case "":
		return 0
	case t.cfg.Admin:
		return roleAdmin
	case t.cfg.ReadWrite:
		return roleReadWrite
	case t.cfg.ReadOnly:
		return roleReadOnly
	case t.cfg.WriteOnly:
		return roleWriteOnly
	}
	return 0
}
