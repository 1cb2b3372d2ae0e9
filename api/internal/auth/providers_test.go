package auth

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"encoding/base64"
	"testing"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"
)

// newECKey returns a P-256 key and its public JWK with the given additional members.
func newECKey(t *testing.T, members map[string]string) (*ecdsa.PrivateKey, map[string]string) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	point, err := key.PublicKey.Bytes()
	require.NoError(t, err)
	encode := base64.RawURLEncoding.EncodeToString
	members["kty"], members["crv"], members["x"], members["y"] = "EC", "P-256", encode(point[1:33]), encode(point[33:])
	return key, members
}

func TestProviderTokens(t *testing.T) {
	t.Parallel()
	rsaKey, err := rsa.GenerateKey(rand.Reader, 2048)
	require.NoError(t, err)
	ecKey, ecJWK := newECKey(t, map[string]string{"kid": "k", "use": "sig", "alg": "ES256"})
	server := newKeySet(t, rsaJWK("k", rsaKey), ecJWK)
	list := []string{"offline_access", "read-write"}
	for name, c := range map[string]struct {
		algorithm, claim string
		key              any
		claims           jwt.MapClaims
	}{
		"Keycloak realm":     {"RS256", "realm_access.roles", rsaKey, jwt.MapClaims{"realm_access": jwt.MapClaims{"roles": list}}},
		"Keycloak client":    {"PS256", "resource_access.shop.api.roles", rsaKey, jwt.MapClaims{"resource_access": jwt.MapClaims{"shop.api": jwt.MapClaims{"roles": list}}}},
		"Auth0 permissions":  {"RS256", "permissions", rsaKey, jwt.MapClaims{"permissions": list}},
		"Auth0 custom claim": {"RS256", "https://shop.example/roles", rsaKey, jwt.MapClaims{"https://shop.example/roles": list}},
		"Supabase":           {"ES256", "app_metadata.roles", ecKey, jwt.MapClaims{"role": "authenticated", "app_metadata": jwt.MapClaims{"roles": list}, "user_metadata": jwt.MapClaims{"roles": "admin"}}},
		"role as an array":   {"RS256", "roles", rsaKey, jwt.MapClaims{"role": list}},
		"roles as a string":  {"RS256", "roles", rsaKey, jwt.MapClaims{"roles": "read-write"}},
	} {
		t.Run(name, func(t *testing.T) {
			for _, algorithm := range []string{c.algorithm, "auto"} {
				v := testVerifier(t, func(cfg *JWTConfig) {
					cfg.Algorithm, cfg.KeySetURL, cfg.RolesClaim = algorithm, server.web.URL, c.claim
				})
				who, err := v.verify(t.Context(), signed(t, jwt.GetSigningMethod(c.algorithm), c.key, map[string]any{"kid": "k"}, c.claims))
				require.NoError(t, err)
				require.Equal(t, roleReadWrite, who.roles)
			}
		})
	}
	v := testVerifier(t, func(cfg *JWTConfig) { cfg.Algorithm, cfg.PublicKey = "ES256", pemOf(t, ecKey.Public()) })
	_, err = v.verify(t.Context(), signed(t, jwt.SigningMethodES256, ecKey, nil, jwt.MapClaims{}))
	require.NoError(t, err)
}

func TestKeySetUsesOnlySuitableKeys(t *testing.T) {
	t.Parallel()
	members := []map[string]string{{"kid": "bad", "x5t": "!"}, {"kid": "enc", "use": "enc"}, {"kid": "alg", "alg": "ES384"}, {"kid": "a"}, {"kid": "b"}}
	keys := make([]*ecdsa.PrivateKey, len(members))
	for i := range members {
		keys[i], members[i] = newECKey(t, members[i])
	}
	members[0]["x"] = "!"
	server := newKeySet(t, members...)
	v := testVerifier(t, func(cfg *JWTConfig) { cfg.Algorithm, cfg.KeySetURL = "auto", server.web.URL })
	for i, accepted := range []bool{false, false, false, true, true} {
		for _, header := range []map[string]any{{"kid": members[i]["kid"]}, nil} {
			_, err := v.verify(t.Context(), signed(t, jwt.SigningMethodES256, keys[i], header, jwt.MapClaims{}))
			require.Equal(t, accepted, err == nil, "key %s, header %v: %v", members[i]["kid"], header, err)
		}
	}
}

func TestTokenForAnotherServiceIsRejected(t *testing.T) {
	t.Parallel()
	key, member := newECKey(t, map[string]string{"kid": "k"})
	url, public := newKeySet(t, member).web.URL, pemOf(t, key.Public())
	for _, change := range []func(*JWTConfig){
		func(cfg *JWTConfig) { cfg.Algorithm, cfg.KeySetURL, cfg.Audience = "ES256", url, "none" },
		func(cfg *JWTConfig) { cfg.Algorithm, cfg.PublicKey = "ES256", public },
	} {
		v := testVerifier(t, change)
		for _, claims := range []jwt.MapClaims{{}, {"aud": nil}, {"aud": ""}, {"aud": []string{}}} {
			_, err := v.verify(t.Context(), signed(t, jwt.SigningMethodES256, key, nil, claims))
			require.NoError(t, err, claims)
		}
		for _, audience := range []any{"billing", []string{"billing"}, "none"} {
			_, err := v.verify(t.Context(), signed(t, jwt.SigningMethodES256, key, nil, jwt.MapClaims{"aud": audience}))
			require.ErrorIs(t, err, errAudience)
		}
	}
}
