package auth

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/rsa"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"
)

// JWTConfig selects the accepted tokens. Each comment names the field's environment variable.
type JWTConfig struct {
	Enabled     bool          // JWT_ENABLED
	Algorithm   string        // JWT_ALGORITHM: an HS, RS, PS or ES algorithm, EdDSA, or auto; RS256 accepts any RS
	Secret      string        // JWT_SECRET: key of HS*, as raw bytes
	PublicKey   string        // JWT_PUBLIC_KEY: PEM; takes precedence over the key set
	KeySetURL   string        // JWT_JWKS_URL
	KeySetFresh time.Duration // JWT_JWKS_REFRESH_INTERVAL, in seconds
	KeySetWait  time.Duration // JWT_JWKS_TIMEOUT_MS
	Issuer      string        // JWT_ISSUER: empty is not checked
	Audience    string        // JWT_AUDIENCE: the required audience, or noAudience
	ClockSkew   time.Duration // JWT_CLOCK_SKEW, in seconds
	RoleClaim   string        // JWT_ROLES_CLAIM: name or dotted path of a string or an array of strings
	RolesClaim  string        // JWT_ROLES_ARRAY_CLAIM: a second such claim
	Admin       string        // JWT_ROLE_ADMIN: how the tokens spell the role
	ReadWrite   string        // JWT_ROLE_READ_WRITE
	ReadOnly    string        // JWT_ROLE_READ_ONLY
	WriteOnly   string        // JWT_ROLE_WRITE_ONLY
}

// noAudience is the value of JWT_AUDIENCE that accepts only tokens without an audience.
const noAudience = "none"

// audience returns the audience that tokens must have, or "" if it is not checked. The owner of a key pair may sign
// tokens for other services too, so only a shared secret goes without the check.
func (c JWTConfig) audience() string {
	if c.Audience == "" && c.PublicKey != "" {
		return noAudience
	}
	return c.Audience
}

// DefaultJWT returns the default settings.
func DefaultJWT() JWTConfig {
	return JWTConfig{
		Algorithm: "HS256", KeySetFresh: time.Hour, KeySetWait: 5 * time.Second, ClockSkew: 30 * time.Second,
		RoleClaim: "role", RolesClaim: "roles",
		Admin: "admin", ReadWrite: "read-write", ReadOnly: "read-only", WriteOnly: "write-only",
	}
}

var supportedAlgorithms = []string{
	"HS256", "HS384", "HS512", "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA",
}

// accepted returns the algorithms that a value of JWT_ALGORITHM allows.
func accepted(name string) []string {
	switch {
	case name == "auto":
		return supportedAlgorithms
	case name == "RS256":
		return []string{"RS256", "RS384", "RS512"}
	case slices.Contains(supportedAlgorithms, name):
		return []string{name}
	}
	return nil
}

func isHMAC(algorithm string) bool { return strings.HasPrefix(algorithm, "HS") }

// supports reports whether a public key has the type and curve that an algorithm requires.
func supports(key crypto.PublicKey, algorithm string) bool {
	switch key := key.(type) {
	case *rsa.PublicKey:
		return strings.HasPrefix(algorithm, "RS") || strings.HasPrefix(algorithm, "PS")
	case *ecdsa.PublicKey:
		method, ok := jwt.GetSigningMethod(algorithm).(*jwt.SigningMethodECDSA)
		return ok && method.CurveBits == key.Params().BitSize
	case ed25519.PublicKey:
		return algorithm == "EdDSA"
	}
	return false
}

// Check validates the settings without using the network.
func (c JWTConfig) Check() error {
	if !c.Enabled {
		return nil
	}
	algorithms := accepted(c.Algorithm)
	if algorithms == nil {
		return fmt.Errorf("JWT_ALGORITHM must be one of %s, auto, got %q", strings.Join(supportedAlgorithms, ", "), c.Algorithm)
	}
	if c.Secret != "" && len(c.Secret) < 32 && slices.ContainsFunc(algorithms, isHMAC) {
		return errors.New("JWT_SECRET must have at least 32 bytes, because anyone who has a token can guess a short secret and make others")
	}
	key, err := c.publicKey()
	if err != nil {
		return err
	}
	if target, err := url.Parse(c.KeySetURL); c.KeySetURL != "" && (err != nil || target.Host == "" || target.Scheme != "https" && target.Scheme != "http") {
		return errors.New("JWT_JWKS_URL must be an http or https address")
	}
	if c.KeySetURL != "" && c.audience() == "" {
		return errors.New("JWT_JWKS_URL needs JWT_AUDIENCE, or else the issuer's tokens for other services would be accepted: " +
			"set it to the claim aud of Regent's tokens, or to none if they have no such claim")
	}
	for _, name := range algorithms {
		if isHMAC(name) && c.Secret != "" || supports(key, name) || !isHMAC(name) && key == nil && c.KeySetURL != "" {
			return nil
		}
	}
	return fmt.Errorf("JWT_ALGORITHM %s has no usable key: set JWT_SECRET for HS*, and JWT_PUBLIC_KEY of that kind or JWT_JWKS_URL for the others", c.Algorithm)
}

// publicKey parses JWT_PUBLIC_KEY, or returns nil if it is empty. Line ends may be written as \n.
func (c JWTConfig) publicKey() (crypto.PublicKey, error) {
	if c.PublicKey == "" {
		return nil, nil
	}
	block, _ := pem.Decode([]byte(strings.ReplaceAll(c.PublicKey, `\n`, "\n")))
	if block == nil {
		return nil, errors.New("JWT_PUBLIC_KEY is not a PEM block")
	}
	var key any
	var err error
	switch block.Type {
	case "RSA PUBLIC KEY":
		key, err = x509.ParsePKCS1PublicKey(block.Bytes)
	case "CERTIFICATE":
		var certificate *x509.Certificate
		if certificate, err = x509.ParseCertificate(block.Bytes); err == nil {
			key = certificate.PublicKey
		}
	default:
		key, err = x509.ParsePKIXPublicKey(block.Bytes)
	}
	if err != nil {
		return nil, fmt.Errorf("JWT_PUBLIC_KEY is not a public key: %w", err)
	}
	switch key.(type) {
	case *rsa.PublicKey, *ecdsa.PublicKey, ed25519.PublicKey:
		return key, nil
	}
	return nil, errors.New("JWT_PUBLIC_KEY is not an RSA, ECDSA or Ed25519 key")
}
