package regent

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// journalStub answers each request after a second. The postponeMs of a response is the offset of its call.
type journalStub struct {
	mu    sync.Mutex
	sizes []int // the number of calls in each request
	alone bool  // the calls of a shared request must be repeated alone
}

func (s *journalStub) RoundTrip(r *http.Request) (*http.Response, error) {
	var request struct {
		Calls []struct{ Open struct{ Offset int } }
	}
	if r.URL.Path != "/livez" {
		if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
			return nil, err
		}
		s.mu.Lock()
		s.sizes = append(s.sizes, len(request.Calls))
		s.mu.Unlock()
		if !sleep(r.Context(), time.Second) {
			return nil, r.Context().Err()
		}
	}
	var results []string
	for _, call := range request.Calls {
		if s.alone && len(request.Calls) > 1 {
			results = append(results, `{"alone":true}`)
			continue
		}
		results = append(results, fmt.Sprintf(`{"open":{"postponeMs":%d}}`, call.Open.Offset))
	}
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(`{"results":[` + strings.Join(results, ",") + `]}`))}, nil
}

func (s *journalStub) calls(t *testing.T, running int) *journalCalls {
	c, err := New("http://regent.invalid", WithHTTPClient(&http.Client{Transport: s}))
	require.NoError(t, err)
	j := newJournalCalls(&worker{client: c, stopping: t.Context()})
	j.running.Store(int32(running))
	return j
}

func TestWhenJournalCallsAreSent(t *testing.T) {
	for name, c := range map[string]struct {
		running, callers, bytes int
		sizes                   []int
		wait                    time.Duration
	}{
		"a job that runs alone":     {running: 1, callers: 1, sizes: []int{1}},
		"all jobs":                  {running: 3, callers: 3, sizes: []int{3}},
		"all jobs but one":          {running: 3, callers: 2, sizes: []int{2}, wait: journalLinger},
		"more than a request holds": {running: 70, callers: 70, sizes: []int{6, 64}, wait: journalLinger},
		"many bytes":                {running: 12, callers: 12, bytes: 60 << 10, sizes: []int{3, 9}, wait: journalLinger},
		"large calls":               {running: 3, callers: 2, bytes: 64 << 10, sizes: []int{1, 1}},
	} {
		synctest.Test(t, func(t *testing.T) {
			stub, began := new(journalStub), time.Now()
			calls := stub.calls(t, c.running)
			var callers sync.WaitGroup
			for i := range c.callers {
				callers.Go(func() {
					response, err := calls.do(t.Context(), actionOpen, map[string]any{"offset": i, "step": strings.Repeat("x", c.bytes)})
					assert.Equal(t, []any{int64(i), nil}, []any{response.PostponeMs, err}, name)
				})
			}
			callers.Wait()
			slices.Sort(stub.sizes)
			require.Equal(t, []any{c.sizes, time.Second + c.wait}, []any{stub.sizes, time.Since(began)}, name)
		})
	}
}

func TestASharedJournalCallOutlastsItsFirstCaller(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stub := new(journalStub)
		calls := stub.calls(t, 2)
		impatient, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		defer cancel()
		go calls.do(impatient, actionOpen, nil)
		synctest.Wait()
		_, err := calls.do(t.Context(), actionOpen, nil)
		require.NoError(t, err)
		require.Equal(t, []int{2}, stub.sizes)
	})
}

func TestAJournalCallIsRepeatedAloneWithoutABackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stub, began := &journalStub{alone: true}, time.Now()
		calls := stub.calls(t, 2)
		var callers sync.WaitGroup
		for i := range 2 {
			callers.Go(func() {
				response, err := calls.do(t.Context(), actionOpen, map[string]any{"offset": i})
				assert.Equal(t, []any{int64(i), nil}, []any{response.PostponeMs, err})
			})
		}
		callers.Wait()
		require.Equal(t, []any{[]int{2, 1, 1}, 2 * time.Second}, []any{stub.sizes, time.Since(began)})
	})
}
