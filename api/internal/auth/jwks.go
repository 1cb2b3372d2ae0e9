package auth

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/MicahParks/jwkset"
	"golang.org/x/time/rate"

	"regent.local/regent/api/wire"
	"regent.local/regent/db/panics"
)

const (
	// maxKeySet limits the response of JWT_JWKS_URL, in bytes.
	maxKeySet = 1 << 20
	// keySetThrottle is the shortest interval between fetches caused by unknown key ids.
	keySetThrottle = 5 * time.Second
)

// remoteKeys caches the signature keys of JWT_JWKS_URL. It parses each key separately, because jwkset's own HTTP
// storage discards the whole set if one key is invalid.
type remoteKeys struct {
	url    string
	client *http.Client
	log    *slog.Logger
	keys   atomic.Pointer[[]jwkset.JWK]
	failed atomic.Bool // the latest fetch has failed

	refetching sync.Mutex // one fetch for unknown key ids at a time
	throttle   *rate.Limiter
}

// watchKeys fetches the key set and refreshes it until stop is called.
func watchKeys(cfg JWTConfig, log *slog.Logger) (k *remoteKeys, stop func()) {
	transport := http.DefaultTransport // an application that embeds the server may have replaced it
	if standard, ok := transport.(*http.Transport); ok {
		transport = standard.Clone()
	}
	k = &remoteKeys{
		url: cfg.KeySetURL, log: log, throttle: rate.NewLimiter(rate.Every(keySetThrottle), 1),
		client: &http.Client{Transport: transport, Timeout: cfg.KeySetWait},
	}
	k.keys.Store(new([]jwkset.JWK))
	ctx, cancel := context.WithCancel(context.Background())
	k.refresh(ctx)
	go func() {
		defer k.client.CloseIdleConnections()
		for tick := time.Tick(cfg.KeySetFresh); ; {
			select {
			case <-tick:
				panics.Restart(ctx, log, k.refresh)
			case <-ctx.Done():
				return
			}
		}
	}()
	return k, cancel
}

// refresh replaces the cached keys. If the fetch fails, it keeps them.
func (k *remoteKeys) refresh(ctx context.Context) {
	entries, err := k.fetch(ctx)
	if err != nil {
		k.failed.Store(true)
		k.log.ErrorContext(ctx, "cannot fetch the key set of JWT_JWKS_URL", "error", wire.Clip(err.Error(), 300))
		return
	}
	var keys []jwkset.JWK
	for i, entry := range entries {
		key, err := jwkset.NewJWKFromRawJSON(entry, jwkset.JWKReadOptions{})
		if err != nil {
			k.log.WarnContext(ctx, "skipped an invalid key of JWT_JWKS_URL", "index", i, "error", wire.Clip(err.Error(), 300))
		} else if forSignatures(key.MarshalPublic()) {
			keys = append(keys, key)
		}
	}
	k.keys.Store(&keys)
	k.failed.Store(false)
}

func forSignatures(key jwkset.JWKMarshal) bool {
	return (key.USE == "" || key.USE == jwkset.UseSig) && (len(key.KEYOPS) == 0 || slices.Contains(key.KEYOPS, jwkset.KeyOpVerify))
}

func (k *remoteKeys) fetch(ctx context.Context) ([]json.RawMessage, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, k.url, nil)
	if err != nil {
		return nil, err
	}
	res, err := k.client.Do(req)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("status %d", res.StatusCode)
	}
	var set struct{ Keys []json.RawMessage }
	if err := json.NewDecoder(http.MaxBytesReader(nil, res.Body, maxKeySet)).Decode(&set); err != nil {
		return nil, err
	}
	if set.Keys == nil {
		return nil, errors.New(`the response has no member "keys"`)
	}
	return set.Keys, nil
}

// find returns the keys with the given id, or all keys if id is empty. If there is none, it fetches the set again,
// at most once per keySetThrottle.
func (k *remoteKeys) find(ctx context.Context, id string) []jwkset.JWK {
	if keys := k.cached(id); keys != nil {
		return keys
	}
	k.refetching.Lock()
	defer k.refetching.Unlock()
	if k.cached(id) == nil && k.throttle.Allow() {
		k.refresh(context.WithoutCancel(ctx)) // Other requests wait for this fetch too.
	}
	return k.cached(id)
}

func (k *remoteKeys) cached(id string) (keys []jwkset.JWK) {
	for _, key := range *k.keys.Load() {
		if id == "" || key.MarshalPublic().KID == id {
			keys = append(keys, key)
		}
	}
	return keys
}
