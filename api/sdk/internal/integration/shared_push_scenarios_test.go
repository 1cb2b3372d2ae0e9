package integration

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
)

const sharingCallers = 40

// sharedPushes pushes the number of each caller at once. An ordered queue refuses the priority of number 20. A first
// push makes the client check what the server supports.
func (p program) sharedPushes() {
	item := func(n int, priority regent.Priority) regent.Item[int] {
		return regent.Item[int]{Value: n, Headers: &regent.Headers{"caller": strconv.Itoa(n)}, Priority: priority}
	}
	must(regent.Push(p, p.c, "q", item(-1, "normal")))
	var callers sync.WaitGroup
	for n := range sharingCallers {
		callers.Go(func() {
			results, err := regent.Push(p, p.c, "q", item(n, map[int]regent.Priority{20: "high"}[n]))
			if err != nil {
				say(n, outcome(err))
			} else {
				say(n, n, results[0].Index, results[0].Status, results[0].TransactionID)
			}
		})
	}
	callers.Wait()
}

var sharedPushScenarios = []scenario{
	{name: "concurrent pushes share requests, and each caller gets its own result", run: func(f *fixture) {
		f.runSharedPushes(func(http.ResponseWriter, *request) bool { return false })
	}},
	{name: "a shared push is stored once, although a proxy refuses it or its response is lost", run: func(f *fixture) {
		var shared atomic.Int32
		f.runSharedPushes(func(w http.ResponseWriter, r *request) bool {
			if shared.Add(1) > 1 {
				http.Error(w, "a proxy's page", http.StatusRequestEntityTooLarge)
				return true
			}
			r.server.ServeHTTP(httptest.NewRecorder(), r.Request)
			panic(http.ErrAbortHandler)
		})
	}},
}

// runSharedPushes checks the outcomes of the program sharedPushes. No caller gets a response before all have sent their
// message. intercept sees the requests that have several.
func (f *fixture) runSharedPushes(intercept func(http.ResponseWriter, *request) bool) {
	var arrived, shared atomic.Int32
	all := make(chan struct{})
	f.onRequest(func(w http.ResponseWriter, r *request) bool {
		if !strings.Contains(r.body, `"caller"`) || strings.Contains(r.body, `"-1"`) {
			return false
		}
		var push rest.PushRequest
		_ = json.Unmarshal([]byte(r.body), &push)
		if arrived.Add(int32(len(push.Items))) == sharingCallers {
			close(all)
		}
		select {
		case <-all:
		case <-r.Context().Done():
		}
		if len(push.Items) == 1 {
			return false
		}
		shared.Add(1)
		return intercept(w, r)
	})
	said := f.runProgram("sharedPushes")
	for i := range said { // a retry may find that the first attempt has stored the message
		said[i] = strings.Replace(said[i], "duplicate", "queued", 1)
	}
	stored := f.query(`SELECT concat_ws(' ', payload, headers->>'caller', 0, 'queued', transaction_id) FROM queen.pop_v2('q', 100) WHERE payload::text <> '-1'`)
	require.Len(f, stored, sharingCallers-1)
	require.ElementsMatch(f, append(stored, "20 400"), said)
	require.Positive(f, shared.Load())
}
