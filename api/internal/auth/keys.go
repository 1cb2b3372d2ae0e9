package auth

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"net/http"
	"sync"
	"time"

	"regent.local/regent/api/internal/pool"
	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
)

// KeyPrefix starts every API key. It distinguishes keys from tokens and helps secret scanners.
const KeyPrefix = "rgk_"

// NewKey returns a random API key and the hash that the database stores.
func NewKey() (key string, hash []byte, err error) {
	secret := make([]byte, 32)
	if _, err := rand.Read(secret); err != nil {
		return "", nil, err
	}
	key = KeyPrefix + base64.RawURLEncoding.EncodeToString(secret)
	sum := sha256.Sum256([]byte(key))
	return key, sum[:], nil
}

const (
	// keyFresh is how long a key is cached, and so how long a revoked key keeps working.
	keyFresh = 10 * time.Second
	// keyStale is how long a cached key is accepted while the database is unavailable, so that
	// pushes can be spooled.
	keyStale = 15 * time.Minute
	// maxKeys limits the cached keys.
	maxKeys = 10_000
)

// keyCache caches valid API keys by hash. A key has 256 random bits and only hashes are compared,
// so timing reveals nothing about it.
type keyCache struct {
	lookup func(ctx context.Context, hash []byte) ([]db.APIKeyRow, error)

	mu    sync.Mutex
	known map[[sha256.Size]byte]knownKey
}

type knownKey struct {
	who  Caller
	seen time.Time
}

func newKeyCache(conns *pool.Pool) *keyCache {
	lookup := func(ctx context.Context, hash []byte) (rows []db.APIKeyRow, err error) {
		err = conns.Call(ctx, func(ctx context.Context, q db.Querier) error {
			rows, err = q.UseAPIKey(ctx, hash)
			return err
		})
		return rows, err
	}
	return &keyCache{lookup: lookup, known: map[[sha256.Size]byte]knownKey{}}
}

var errUnknownKey = unauthorized("Unknown API key")

// find returns the caller that a key belongs to.
func (k *keyCache) find(ctx context.Context, key string) (*Caller, error) {
	hash := sha256.Sum256([]byte(key))
	k.mu.Lock()
	old, known := k.known[hash]
	k.mu.Unlock()
	age := time.Since(old.seen)
	if known && age < keyFresh {
		return &old.who, nil
	}
	rows, err := k.lookup(ctx, hash[:])
	switch {
	case err != nil && known && age < keyStale && dberr.HTTPStatus(err) == http.StatusServiceUnavailable:
		return &old.who, nil
	case err != nil:
		return nil, err
	case len(rows) == 0:
		k.forget(hash)
		return nil, errUnknownKey
	}
	who := Caller{subject: "key:" + rows[0].Name, roles: keyRoles[rows[0].Role], tenant: rows[0].TenantID, bound: true}
	k.remember(hash, who)
	return &who, nil
}

// has reports whether a key was valid when it was last checked.
func (k *keyCache) has(key string) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	_, known := k.known[sha256.Sum256([]byte(key))]
	return known
}

var keyRoles = map[string]roles{"admin": roleAdmin, "read-write": roleReadWrite, "read-only": roleReadOnly, "write-only": roleWriteOnly}

func (k *keyCache) forget(hash [sha256.Size]byte) {
	k.mu.Lock()
	defer k.mu.Unlock()
	delete(k.known, hash)
}

func (k *keyCache) remember(hash [sha256.Size]byte, who Caller) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if len(k.known) >= maxKeys {
		clear(k.known)
	}
	k.known[hash] = knownKey{who, time.Now()}
}

// AgeKeys makes the cached API keys older, so that tests need not wait for them to expire.
func (a *Authenticator) AgeKeys(by time.Duration) {
	a.keys.mu.Lock()
	defer a.keys.mu.Unlock()
	for hash, key := range a.keys.known {
		key.seen = key.seen.Add(-by)
		a.keys.known[hash] = key
	}
}
