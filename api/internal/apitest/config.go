package apitest

import (
	"strings"

	"regent.local/regent/api"
)

// Env returns a lookup function for api.ConfigFromEnv over pairs of names and values.
func Env(pairs ...string) func(string) (string, bool) {
	return func(name string) (string, bool) {
		for i := 0; i < len(pairs); i += 2 {
			if pairs[i] == name {
				return pairs[i+1], true
			}
		}
		return "", false
	}
}

// KeyA and KeyB are valid encryption keys.
var (
	KeyA = strings.Repeat("a1", 32)
	KeyB = strings.Repeat("B2", 32)
)

// WithKeys sets the current encryption key and the list of other keys.
func WithKeys(current, others string) func(*api.Config) {
	return func(c *api.Config) { c.EncryptionKey, c.EncryptionKeys = current, others }
}

// TenantA and TenantB are the default tenant and another one.
const (
	TenantA = "00000000-0000-0000-0000-000000000001"
	TenantB = "b0000000-0000-4000-8000-00000000000b"
)

// JWTSecret signs the tokens that a server with WithJWT accepts.
const JWTSecret = "a secret of the tests, thirty-two bytes or more"

// WithJWT makes a server require HS256 tokens that are signed with JWTSecret.
func WithJWT(cfg *api.Config) {
	cfg.JWT.Enabled, cfg.JWT.Secret = true, JWTSecret
}

// WithoutListener disables LISTEN. Tests that replace parts of a running server need it to avoid a data race.
func WithoutListener(c *api.Config) { c.Listen = false }
