package regentserver

import (
	"context"
	"fmt"
	"html"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/migrate"
)

const prefix = "/admin/jobs"

// visitor sends the requests of a user whom the application has authenticated, for a public host name.
type visitor struct{ next http.RoundTripper }

func (v visitor) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Host = "shop.example.com"
	r.Header.Set("Authorization", "Bearer of-the-application")
	return v.next.RoundTrip(r)
}

// mount serves an application that has the server under prefix, and returns the URL of that and a visitor's client.
func mount(t *testing.T, s *Server) (string, *http.Client) {
	handler, mux := s.Handler(prefix+"/"), http.NewServeMux()
	guarded := func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer of-the-application" {
			http.Error(w, "log in", http.StatusUnauthorized)
			return
		}
		before, contentType := r.URL.String(), r.Header.Get("Content-Type")
		handler.ServeHTTP(w, r)
		if r.URL.String() != before || r.Header.Get("Content-Type") != contentType {
			t.Errorf("the application's request for %s was changed", before)
		}
	}
	mux.HandleFunc(prefix, guarded)
	mux.HandleFunc(prefix+"/", guarded)
	web := httptest.NewServer(mux)
	t.Cleanup(web.Close)
	return web.URL + prefix, &http.Client{Transport: visitor{web.Client().Transport}}
}

var reference = regexp.MustCompile(`\s(?:href|src|action|hx-get|hx-post)="([^"#]+)`)

// The test visits each kind of page, panel, dialog and asset that a link leads to.
func TestConsoleUnderAPrefix(t *testing.T) {
	t.Parallel()
	s := start(t, Options{DSN: dbtest.New(t).DSN})
	expectWork(t, s, "orders")
	base, client := mount(t, s)
	seen := map[string]bool{}
	for pending := []string{base, base + "/console", base + "/docs", base + "/openapi.json"}; len(pending) > 0; pending = pending[1:] {
		response, err := client.Get(pending[0])
		require.NoError(t, err)
		body, err := io.ReadAll(response.Body)
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		// Without the form's fields, the target of a form answers 400, or the console's page for a damaged address.
		if !strings.Contains(string(body), "The address is damaged") {
			require.Contains(t, []int{http.StatusOK, http.StatusBadRequest}, response.StatusCode, pending[0])
		}
		if !strings.HasPrefix(response.Header.Get("Content-Type"), "text/html") {
			continue
		}
		for _, match := range reference.FindAllStringSubmatch(string(body), -1) {
			target, err := response.Request.URL.Parse(html.UnescapeString(match[1]))
			require.NoError(t, err)
			require.True(t, strings.HasPrefix(target.String(), base+"/"), "%s links to %s", pending[0], target)
			if kind := path.Base(target.Path) + target.Query().Get("panel"); !seen[kind] {
				seen[kind], pending = true, append(pending, target.String())
			}
		}
	}
	for _, kind := range []string{"queue", "message", "system", "create-queue", "htmx.min.js", "console.css", "swagger-ui-bundle.js"} {
		require.True(t, seen[kind], "%s is not among %v", kind, seen)
	}

	response, err := client.PostForm(base+"/console/create-queue", url.Values{"queue": {"made"}})
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	require.Equal(t, "queue?queue=made", response.Header.Get("HX-Redirect"))
	require.Equal(t, http.StatusOK, response.StatusCode)
}

func TestAPIUnderAPrefix(t *testing.T) {
	t.Parallel()
	s := start(t, Options{DSN: dbtest.New(t).DSN})
	base, web := mount(t, s)
	client, err := regent.New(base, regent.WithHTTPClient(web))
	require.NoError(t, err)
	for _, queue := range []string{"plain", "a/b c%", "/", "ü"} {
		_, err = regent.Push(t.Context(), client, queue, regent.Item[string]{Value: queue})
		require.NoError(t, err)
		ctx, stop := context.WithTimeout(t.Context(), patience)
		var got string
		require.NoError(t, regent.Consume(ctx, client, queue, regent.Consumer{}, func(_ context.Context, m regent.Message[string]) error {
			got = m.Value
			stop()
			return nil
		}))
		stop()
		require.Equal(t, queue, got)
	}

	// Another site must not use the cookies of the application's user.
	for _, route := range []string{"GET /api/v1/pop/queue/plain", "POST /console/create-queue"} {
		method, below, _ := strings.Cut(route, " ")
		request, err := http.NewRequestWithContext(t.Context(), method, base+below, nil)
		require.NoError(t, err)
		request.Header.Set("Sec-Fetch-Site", "cross-site")
		response, err := web.Do(request)
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		require.Equal(t, http.StatusForbidden, response.StatusCode, route)
	}
}

func TestEmbeddedServerNamesItsRelease(t *testing.T) {
	t.Parallel()
	s := start(t, Options{DSN: dbtest.New(t).DSN})
	get := func(path string) *httptest.ResponseRecorder {
		response := httptest.NewRecorder()
		s.Handler("/jobs").ServeHTTP(response, httptest.NewRequest(http.MethodGet, path, nil))
		require.Equal(t, []string{fmt.Sprint(migrate.Release)}, response.Result().Header.Values("Regent-Release"), path)
		return response
	}
	require.Contains(t, get("/jobs/health").Body.String(), fmt.Sprintf(`"version":"0.%d.0"`, migrate.Release))
	require.Equal(t, http.StatusTemporaryRedirect, get("/jobs").Code)
	require.Equal(t, http.StatusNotFound, get("/other").Code)
	require.NoError(t, s.Close())
	require.Equal(t, http.StatusServiceUnavailable, get("/jobs/livez").Code)
}
