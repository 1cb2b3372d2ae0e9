package auth

import (
	"context"
	"log/slog"
	"net/http/httptest"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
)

func TestFailedLoginsAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, err := New(Config{APIKeys: true}, nil, slog.New(slog.DiscardHandler))
		require.NoError(t, err)
		valid, validHash, err := NewKey()
		require.NoError(t, err)
		lookups := 0
		a.keys.lookup = func(_ context.Context, hash []byte) ([]db.APIKeyRow, error) {
			if slices.Equal(hash, validHash) {
				return []db.APIKeyRow{{Role: "admin"}}, nil
			}
			lookups++
			return nil, nil
		}
		logIn := func(address, key string) error {
			r := httptest.NewRequest("GET", "/api/v1/dlq", nil)
			r.RemoteAddr = address + ":1"
			r.Header.Set("Authorization", key)
			_, err := a.Identify(r, ReadOnly)
			return err
		}
		require.NoError(t, logIn("127.0.0.1", valid))
		for range 100 {
			require.ErrorIs(t, logIn("127.0.0.1", "rgk_wrong"), errUnknownKey)
		}
		require.EqualError(t, logIn("127.0.0.1", "rgk_wrong"), ErrTooMany.Error())
		require.EqualError(t, logIn("127.0.0.1", "not a token"), ErrTooMany.Error())
		require.Equal(t, 100, lookups, "limited attempts do not reach the database")
		require.NoError(t, logIn("127.0.0.1", valid), "a known caller behind the same proxy")
		require.ErrorIs(t, logIn("127.0.0.2", "rgk_wrong"), errUnknownKey)
		time.Sleep(time.Second)
		require.ErrorIs(t, logIn("127.0.0.1", "rgk_wrong"), errUnknownKey)
	})
}
