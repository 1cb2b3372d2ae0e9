package auth

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"time"

	"github.com/MicahParks/jwkset"
	"golang.org/x/time/rate"

	"regent.local/regent/api/wire"
)

const (
	// maxKeySet limits the response of JWT_JWKS_URL, in bytes.
	maxKeySet = 1 << 20
	// keySetThrottle is the shortest interval between fetches caused by unknown key ids.
	keySetThrottle = 5 * time.Second
)

// watchKeys fetches the key set and refreshes it until stop.
func (t *verifier) watchKeys(log *slog.Logger) error {
	ctx, stop := context.WithCancel(context.Background())
	web := &http.Client{Transport: limitedTransport{http.DefaultTransport.(*http.Transport).Clone()}}
	t.stop = func() {
		stop()
		web.CloseIdleConnections()
	}
	t.set, t.throttle = jwkset.NewMemoryStorage(), rate.NewLimiter(rate.Every(keySetThrottle), 1)
	t.fetch = func(every time.Duration) error {
		_, err := jwkset.NewStorageFromHTTP(t.cfg.KeySetURL, jwkset.HTTPClientStorageOptions{
			Client: web, Ctx: ctx, HTTPTimeout: t.cfg.KeySetWait, Storage: t.set, NoErrorReturnFirstHTTPReq: true, RefreshInterval: every,
			RefreshErrorHandler: func(ctx context.Context, err error) {
				log.ErrorContext(ctx, "cannot fetch the key set of JWT_JWKS_URL", "error", wire.Clip(err.Error(), 300))
			},
		})
		return err
	}
	if err := t.fetch(t.cfg.KeySetFresh); err != nil {
		return fmt.Errorf("prepare the key set of JWT_JWKS_URL: %w", err)
	}
	return nil
}

// fromSet returns the key with the given id, or the first key if there is no id. An unknown id
// causes a new fetch, at most once per keySetThrottle.
func (t *verifier) fromSet(ctx context.Context, kid any) (any, error) {
	id, _ := kid.(string)
	if id == "" {
		all, err := t.set.KeyReadAll(ctx)
		if err != nil || len(all) == 0 {
			return nil, errKeyID
		}
		return all[0].Key(), nil
	}
	key, err := t.set.KeyRead(ctx, id)
	if err == nil {
		return key.Key(), nil
	}
	t.unknown.Lock()
	defer t.unknown.Unlock()
	if key, err = t.set.KeyRead(ctx, id); err != nil && t.throttle.Allow() {
		_ = t.fetch(0) // fetch logs its errors
		key, err = t.set.KeyRead(ctx, id)
	}
	if err != nil {
		return nil, errKeyID
	}
	return key.Key(), nil
}

// limitedTransport limits the size of responses.
type limitedTransport struct{ next *http.Transport }

func (t limitedTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := t.next.RoundTrip(r)
	if err == nil {
		response.Body = http.MaxBytesReader(nil, response.Body, maxKeySet)
	}
	return response, err
}

func (t limitedTransport) CloseIdleConnections() { t.next.CloseIdleConnections() }
