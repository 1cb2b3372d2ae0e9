package auth

import (
	"context"
	"crypto"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"strings"

	"github.com/golang-jwt/jwt/v5"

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
	ErrForbidden = wire.NewError(http.StatusForbidden, "", "Insufficient permissions")
	claimErrors  = []struct{ cause, response error }{
		{jwt.ErrTokenExpired, errExpired}, {jwt.ErrTokenNotValidYet, errNotYet}, {jwt.ErrTokenUsedBeforeIssued, errFuture},
		{jwt.ErrTokenInvalidIssuer, errIssuer}, {jwt.ErrTokenInvalidAudience, errAudience},
	}
)

// ErrNoKeySet rejects a token that may be valid, because its key is unknown and the key set cannot be fetched.
var ErrNoKeySet = unauthorized("Unknown key ID")

func unauthorized(text string) *wire.Error { return wire.NewError(http.StatusUnauthorized, "", text) }

// verifier verifies JSON web tokens. The key's type must match the token's algorithm, so a public
// key is never used as a shared secret.
type verifier struct {
	cfg      JWTConfig
	accepted []string
	pem      crypto.PublicKey // nil without JWT_PUBLIC_KEY
	set      *remoteKeys      // nil without JWT_JWKS_URL
	parser   *jwt.Parser
	claims   *jwt.Validator
	stop     func()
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
	if cfg.Audience != "" && cfg.Audience != noAudience {
		rules = append(rules, jwt.WithAudience(cfg.Audience))
	}
	t.claims = jwt.NewValidator(rules...)
	if cfg.KeySetURL != "" && key == nil {
		t.set, t.stop = watchKeys(cfg, log)
	}
	return t, nil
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
	if audience, err := claims.GetAudience(); t.cfg.audience() == noAudience && (err != nil || strings.Join(audience, "") != "") {
		return nil, errAudience
	}
	return t.callerOf(claims)
}

// key returns the key, or the set of candidate keys, that can verify a token.
func (t *verifier) key(ctx context.Context, algorithm string, kid any) (any, error) {
	switch {
	case isHMAC(algorithm) && t.cfg.Secret != "":
		return []byte(t.cfg.Secret), nil
	case supports(t.pem, algorithm):
		return t.pem, nil
	case isHMAC(algorithm) || t.set == nil:
		return nil, errAlgorithm
	}
	id, _ := kid.(string)
	failed := t.set.failed.Load() // another fetch may succeed just after the search
	found := t.set.find(ctx, id)
	if found == nil && (failed || t.set.failed.Load()) {
		return nil, ErrNoKeySet
	} else if found == nil {
		return nil, errKeyID
	}
	var candidates jwt.VerificationKeySet
	for _, key := range found {
		if declared := string(key.MarshalPublic().ALG); (declared == "" || declared == algorithm) && supports(key.Key(), algorithm) {
			candidates.Keys = append(candidates.Keys, key.Key())
		}
	}
	if candidates.Keys == nil {
		return nil, errAlgorithm
	}
	return candidates, nil
}

// callerOf reads the claims of a verified token.
func (t *verifier) callerOf(claims jwt.MapClaims) (*Caller, error) {
	c := &Caller{tenant: ident.DefaultTenant}
	c.subject, _ = claims["sub"].(string)
	if len(c.subject) > maxSubject || codec.CheckText(c.subject) != "" {
		return nil, errSubject
	}
	c.roles = t.rolesIn(claimAt(claims, t.cfg.RoleClaim)) | t.rolesIn(claimAt(claims, t.cfg.RolesClaim))
	if expiry, _ := claims.GetExpirationTime(); expiry != nil {
		c.expires = expiry.Add(t.cfg.ClockSkew)
	}
	return c, nil
}

// claimAt returns the claim at a dotted path. A name may itself contain dots, and an exact match takes precedence.
func claimAt(claims map[string]any, path string) any {
	if value, ok := claims[path]; ok {
		return value
	}
	for i := strings.LastIndexByte(path, '.'); i >= 0; i = strings.LastIndexByte(path[:i], '.') {
		if nested, ok := claims[path[:i]].(map[string]any); ok {
			return claimAt(nested, path[i+1:])
		}
	}
	return nil
}

// rolesIn returns the roles named by a string or an array of strings.
func (t *verifier) rolesIn(claim any) (found roles) {
	list, ok := claim.([]any)
	if !ok {
		list = []any{claim}
	}
	for _, item := range list {
		name, _ := item.(string)
		found |= t.role(name)
	}
	return found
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
