package regent_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/migrate"
)

func TestEveryCallRefusesAnOlderServerUntilItIsUpgraded(t *testing.T) {
	t.Parallel()
	var upgraded atomic.Bool
	var checks, others atomic.Int32
	transport := &http.Transport{}
	t.Cleanup(transport.CloseIdleConnections)
	proxy := transportFunc(func(r *http.Request) (*http.Response, error) {
		if r.URL.Path == "/livez" {
			checks.Add(1)
		} else {
			others.Add(1)
		}
		if !upgraded.Load() {
			return reply{http.StatusOK, migrate.Release - 1}.response()
		}
		return transport.RoundTrip(r)
	})
	c := must(regent.New(startServer(t, dbtest.Reused(t), nil), regent.WithHTTPClient(&http.Client{Transport: proxy})))
	ctx, task := t.Context(), regent.NewTaskWithOutput("t", orderOptions{}, double)
	batcher := regent.NewBatcher[int](c, "q", 1, 0)
	defer batcher.Close()
	want := fmt.Sprintf("the server is Regent 0.%d.0, but this client needs 0.%d.0 or later; upgrade the server first", migrate.Release-1, migrate.Release)
	for name, call := range map[string]func() error{
		"push":    func() error { return errorOf(regent.Push(ctx, c, "q", regent.Item[int]{})) },
		"batcher": func() error { return batcher.Push(ctx, regent.Item[int]{}) },
		"enqueue": func() error { return errorOf(task.Enqueue(ctx, c, order{})) },
		"slash":   func() error { return errorOf(regent.NewSchedules(c, "a/b").Get(ctx, "s")) },
		"route":   func() error { return errorOf(c.GetQueueDepthWithResponse(ctx, "q", nil)) },
		"worker":  func() error { return regent.Work(ctx, c, task) },
		"consumer": func() error {
			return regent.Consume(ctx, c, "q", regent.Consumer{Logger: quiet}, func(context.Context, regent.Message[int]) error { return nil })
		},
	} {
		checks.Store(0)
		var refusal *regent.Error
		require.ErrorAs(t, call(), &refusal, name)
		require.Equal(t, regent.Error{Status: http.StatusNotImplemented, Code: regent.CodeUnsupported, Text: want}, *refusal, name)
		require.EqualValues(t, 1, checks.Load(), name)
	}
	require.Zero(t, others.Load())

	upgraded.Store(true)
	checks.Store(0)
	for range 2 {
		must(task.Enqueue(ctx, c, order{}))
	}
	require.EqualValues(t, 1, checks.Load())
}

// reply is the response of a mock to a push or a check. The zero value is a connection error.
type reply struct{ status, release int }

func (r reply) response() (*http.Response, error) {
	if r.status == 0 {
		return nil, errors.New("connection refused")
	}
	header := http.Header{}
	if r.release > 0 {
		header.Set("Regent-Release", strconv.Itoa(r.release))
	}
	return &http.Response{StatusCode: r.status, Header: header, Body: io.NopCloser(strings.NewReader(`[{"status": "queued"}]`))}, nil
}

func mockedClient(transport transportFunc) *regent.Client {
	return must(regent.New("http://regent.invalid/base", regent.WithToken("key"), regent.WithHTTPClient(&http.Client{Transport: transport})))
}

func TestTheCheckReachesTheVirtualHostOfTheRequest(t *testing.T) {
	c := mockedClient(func(r *http.Request) (*http.Response, error) {
		if r.Host != "jobs.invalid" {
			return reply{status: http.StatusNotFound}.response()
		}
		return reply{http.StatusOK, migrate.Release - 1}.response()
	})
	_, err := c.PauseQueueWithResponse(t.Context(), "q", func(_ context.Context, r *http.Request) error {
		r.Host = "jobs.invalid"
		return nil
	})
	require.ErrorContains(t, err, "upgrade the server first")
}

func TestTheClientAsksForTheReleaseUntilAResponsePasses(t *testing.T) {
	current, older, stored := reply{200, migrate.Release}, reply{200, migrate.Release - 1}, reply{status: 201}
	for name, c := range map[string]struct {
		replies  []reply
		requests string // of two pushes
		refused  bool
	}{
		"the same release":           {[]reply{current, stored, stored}, "livez push push", false},
		"a later release":            {[]reply{{503, migrate.Release + 1}, {}, stored, stored}, "livez push push push", false},
		"a proxy's refusal":          {[]reply{{status: 404}, {}, stored, stored}, "livez push push push", false},
		"a mock without the route":   {[]reply{{}, stored, stored}, "livez push push", false},
		"an older server comes back": {[]reply{{}, {}, older, older}, "livez push livez livez", true},
		"the same behind a proxy":    {[]reply{{status: 502}, {status: 502}, older, older}, "livez push livez livez", true},
	} {
		synctest.Test(t, func(t *testing.T) {
			var requests []string
			client := mockedClient(func(r *http.Request) (*http.Response, error) {
				require.Equal(t, "Bearer key", r.Header.Get("Authorization"))
				requests = append(requests, strings.NewReplacer("/base/api/v1/", "", "/base/", "").Replace(r.URL.Path))
				return c.replies[len(requests)-1].response()
			})
			for range 2 {
				_, err := regent.Push(t.Context(), client, "q", regent.Item[int]{})
				require.Equal(t, c.refused, err != nil, "%s: %v", name, err)
			}
			require.Equal(t, c.requests, strings.Join(requests, " "), name)
		})
	}
}

func TestConcurrentCallersShareACheckThatNoneCanCancel(t *testing.T) {
	for _, release := range []int{migrate.Release, migrate.Release - 1} {
		synctest.Test(t, func(t *testing.T) {
			var checks, pushes atomic.Int32
			answer := make(chan struct{})
			c := mockedClient(func(r *http.Request) (*http.Response, error) {
				if r.Method == http.MethodPost {
					pushes.Add(1)
					return reply{201, release}.response()
				}
				checks.Add(1)
				select {
				case <-answer:
					return reply{200, release}.response()
				case <-r.Context().Done():
					return nil, r.Context().Err()
				}
			})
			var callers sync.WaitGroup
			var stored atomic.Int32
			// The first caller sends the check. The second leaves while it waits, and then the first.
			for _, patience := range []time.Duration{2 * time.Second, time.Second, time.Minute, time.Minute, time.Minute} {
				callers.Go(func() {
					ctx, cancel := context.WithTimeout(t.Context(), patience)
					defer cancel()
					began := time.Now()
					switch _, err := regent.Push(ctx, c, "q", regent.Item[int]{}); {
					case patience < time.Minute:
						assert.ErrorIs(t, err, context.DeadlineExceeded)
						assert.Equal(t, patience, time.Since(began))
					case err == nil:
						stored.Add(1)
					default:
						assert.ErrorContains(t, err, "upgrade the server first")
					}
				})
				synctest.Wait()
			}
			time.Sleep(3 * time.Second)
			assert.Zero(t, pushes.Load())
			close(answer)
			callers.Wait()
			want := int32(0)
			if release == migrate.Release {
				want = 3
			}
			require.Equal(t, []int32{2, want, want}, []int32{checks.Load(), pushes.Load(), stored.Load()})
		})
	}
}
