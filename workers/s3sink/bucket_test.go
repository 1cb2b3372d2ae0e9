package s3sink

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/workers/s3sink/s3test"
)

func setupBucket(t *testing.T) *fixture {
	t.Parallel()
	return &fixture{s3test.Bucket(t), t, dbtest.Reused(t)}
}

// behind returns the fixture with a faulty proxy in front of its bucket.
func (f *fixture) behind(t *testing.T, fault s3test.Fault) *fixture {
	return &fixture{f.Behind(t, fault), t, f.db}
}

// firstAttempts applies fault to the first request for each URL.
func firstAttempts(fault s3test.Fault) s3test.Fault {
	var seen sync.Map
	return func(w http.ResponseWriter, r *http.Request, server http.Handler) {
		if _, again := seen.LoadOrStore(r.Method+r.URL.String(), true); again {
			server.ServeHTTP(w, r)
		} else {
			fault(w, r, server)
		}
	}
}

func isListing(r *http.Request) bool { return r.URL.Query().Has("list-type") }

//test:stage
func TestReadersOutlastTemporaryFaults(t *testing.T) {
	f := setupBucket(t)
	f.archiveWindows(3)
	throttledUntil := sync.OnceValue(func() time.Time { return time.Now().Add(2 * time.Second) })
	for name, fault := range map[string]s3test.Fault{
		"throttled": func(w http.ResponseWriter, r *http.Request, server http.Handler) {
			if time.Now().Before(throttledUntil()) {
				s3test.Refuse(w, http.StatusServiceUnavailable, "SlowDown")
				return
			}
			server.ServeHTTP(w, r)
		},
		"gateway error": firstAttempts(func(w http.ResponseWriter, _ *http.Request, _ http.Handler) {
			http.Error(w, "<html>Bad Gateway", http.StatusBadGateway)
		}),
		"no response":        firstAttempts(func(http.ResponseWriter, *http.Request, http.Handler) { panic(http.ErrAbortHandler) }),
		"every response cut": firstAttempts(func(w http.ResponseWriter, r *http.Request, s http.Handler) { s3test.Cut(w, r, s, 40) }),
		"no download is whole": func(w http.ResponseWriter, r *http.Request, server http.Handler) {
			if isListing(r) {
				server.ServeHTTP(w, r)
				return
			}
			s3test.Cut(w, r, server, 150)
		},
		"ranges are ignored": ignoringRanges(f),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			faulty := f.behind(t, fault)
			require.Empty(t, faulty.problems("q", Filter{}))
			_, err := faulty.restore(RestoreOptions{Queue: "q", To: name})
			require.NoError(t, err)
			require.Equal(t, "1 2 3", payloads(faulty.stored(name)))
		})
	}
}

// ignoringRanges cuts each first download, and answers a request for the rest with the whole object.
func ignoringRanges(f *fixture) s3test.Fault {
	return func(w http.ResponseWriter, r *http.Request, server http.Handler) {
		switch {
		case isListing(r):
			server.ServeHTTP(w, r)
		case r.Header.Get("Range") == "":
			s3test.Cut(w, r, server, 40)
		default:
			r.Header.Del("Range")
			http.ServeFile(w, r, filepath.Join(filepath.Dir(f.Dir), r.URL.Path))
		}
	}
}

//test:stage
func TestListingContinuesAfterAFailedPage(t *testing.T) {
	t.Parallel()
	bucket := s3test.Bucket(t)
	var want []string
	for i := range 2100 {
		want = append(want, fmt.Sprintf("queen/%d/%04d", i/500, i))
		name := filepath.Join(bucket.Dir, want[i])
		require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o750))
		require.NoError(t, os.WriteFile(name, nil, 0o600))
	}
	var requests atomic.Int64
	proxy := bucket.Behind(t, func(w http.ResponseWriter, r *http.Request, server http.Handler) {
		if requests.Add(1)%2 == 0 {
			s3test.Cut(w, r, server, 1000)
			return
		}
		server.ServeHTTP(w, r)
	})
	keys, err := testStore(t, proxy.Env).list(t.Context(), "queen/")
	require.NoError(t, err)
	require.Equal(t, want, keys)
}

//test:stage
func TestUploadWhoseResponseIsLostIsArchivedOnce(t *testing.T) {
	f := setupBucket(t)
	f = f.behind(t, firstAttempts(func(w http.ResponseWriter, r *http.Request, server http.Handler) {
		if r.Method == http.MethodPut {
			server.ServeHTTP(w, r)
			panic(http.ErrAbortHandler) // before the buffered response is sent
		}
		s3test.Cut(w, r, server, 40)
	}))
	f.archiveWindows(2)
	require.Equal(t, "1 2", payloads(f.archived("q")))
	require.Empty(t, f.problems("q", Filter{}))
}

// refusing answers downloads of the keys that contain part with an S3 error.
func refusing(part string, status int, code string) s3test.Fault {
	return func(w http.ResponseWriter, r *http.Request, server http.Handler) {
		if strings.Contains(r.URL.Path, part) {
			s3test.Refuse(w, status, code)
			return
		}
		server.ServeHTTP(w, r)
	}
}

//test:stage
func TestUnreadableWindowIsAGap(t *testing.T) {
	f := setupBucket(t)
	f.push("q", 0, "1")
	f.push("q", 2*time.Hour, "2")
	f.drain(f.sink(), "q")
	const manifest, object = "queen/_queen/q/windows/0000000001.json", "/w-0000000001-"
	for name, c := range map[string]struct {
		key        string
		status     int
		code, kind string
	}{
		"cold manifest":              {manifest, http.StatusForbidden, "InvalidObjectState", "unavailable"},
		"cold object":                {object, http.StatusForbidden, "InvalidObjectState", "unavailable"},
		"disabled encryption key":    {manifest, http.StatusBadRequest, "KMS.DisabledException", "unavailable"},
		"expired after being listed": {manifest, http.StatusNotFound, "NoSuchKey", "missing"},
	} {
		t.Run(name, func(t *testing.T) {
			faulty := f.behind(t, refusing(c.key, c.status, c.code))
			require.Equal(t, []string{c.kind}, faulty.problems("q", Filter{}))
			result, err := faulty.restore(RestoreOptions{Queue: "q", To: name})
			require.ErrorIs(t, err, ErrIncomplete)
			require.Len(t, result.Problems, 1)
			require.Contains(t, result.Problems[0].Key, c.key)
			require.Empty(t, faulty.stored(name))

			_, err = faulty.restore(RestoreOptions{Queue: "q", To: name, AllowGaps: true})
			require.NoError(t, err)
			require.Equal(t, "2", payloads(faulty.stored(name)))

			afterIt := Filter{Since: new(past.Add(90 * time.Minute))}
			require.Empty(t, faulty.problems("q", afterIt))
			_, err = faulty.restore(RestoreOptions{Queue: "q", To: name + " since", Filter: afterIt})
			require.NoError(t, err)
			require.Equal(t, "2", payloads(faulty.stored(name+" since")))
		})
	}

	// Wrong permissions are no defect of the archive, so they must not become a permanent gap in the target.
	_, err := f.behind(t, refusing(manifest, http.StatusForbidden, "AccessDenied")).restore(RestoreOptions{Queue: "q", To: "denied", AllowGaps: true})
	require.ErrorIs(t, err, ErrDenied)
	require.ErrorContains(t, err, manifest)
}

//test:stage
func TestOnlyTemporaryFailuresAreRepeated(t *testing.T) {
	t.Parallel()
	bucket := s3test.Bucket(t)
	for code, status := range map[string]int{"SlowDown": http.StatusServiceUnavailable, "AccessDenied": http.StatusForbidden} {
		var requests atomic.Int64
		proxy := bucket.Behind(t, func(w http.ResponseWriter, _ *http.Request, _ http.Handler) {
			requests.Add(1)
			s3test.Refuse(w, status, code)
		})
		_, err := testStore(t, proxy.Env).list(t.Context(), "queen/")
		require.ErrorContains(t, err, code)
		require.Equal(t, code == "SlowDown", errors.Is(err, ErrUnavailable), code)
		require.Equal(t, code == "SlowDown", requests.Load() > 1, code)
	}
}
