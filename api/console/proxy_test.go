package console_test

import (
	"io"
	"maps"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// browser keeps cookies and follows redirects. Its page is the address of the last response.
type browser struct {
	t      *testing.T
	client *http.Client
	page   *url.URL
	header http.Header
}

// open resolves target against the current page, and posts the form unless that is nil.
func (b *browser) open(target string, form url.Values) response {
	b.t.Helper()
	address, err := b.page.Parse(target)
	require.NoError(b.t, err)
	method := http.MethodGet
	if form != nil {
		method = http.MethodPost
	}
	request, err := http.NewRequestWithContext(b.t.Context(), method, address.String(), strings.NewReader(form.Encode()))
	require.NoError(b.t, err)
	if form != nil {
		request.Header = b.header.Clone()
		request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	received, err := b.client.Do(request)
	require.NoError(b.t, err)
	defer received.Body.Close()
	b.page = received.Request.URL
	recorded := httptest.NewRecorder()
	maps.Copy(recorded.Header(), received.Header)
	recorded.WriteHeader(received.StatusCode)
	_, err = io.Copy(recorded, received.Body)
	require.NoError(b.t, err)
	return response{recorded}
}

func TestConsoleBehindAProxyWithTLS(t *testing.T) {
	const prefix = "/tools/regent"
	for name, keepsHost := range map[string]bool{"with its own Host": false, "with the browser's Host": true} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, requireKeys)
			backend := httptest.NewServer(s.handler)
			t.Cleanup(backend.Close)
			upstream, err := url.Parse(backend.URL)
			require.NoError(t, err)
			proxy := httptest.NewTLSServer(http.StripPrefix(prefix, &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
				r.SetURL(upstream)
				r.SetXForwarded()
				if keepsHost {
					r.Out.Host = r.In.Host
				}
			}}))
			t.Cleanup(proxy.Close)
			b := &browser{t: t, client: proxy.Client(), header: http.Header{"Origin": {proxy.URL}, "Sec-Fetch-Site": {"same-origin"}}}
			b.client.Jar, _ = cookiejar.New(nil) // it never fails
			b.page, _ = url.Parse(proxy.URL + prefix + "/")
			requirePage := func(page string) { require.Equal(t, proxy.URL+prefix+"/console/"+page, b.page.String()) }
			b.client.CheckRedirect = func(r *http.Request, _ []*http.Request) error {
				if r.Response.Request.Method == http.MethodPost {
					require.Contains(t, r.Response.Header.Get("Set-Cookie"), "; Secure", "although the server itself has no TLS")
				}
				return nil
			}
			logIn := func(key string) response {
				return b.open(attribute(b.open("queues", nil).elements("action")[0], "action"), url.Values{"token": {key}})
			}

			b.open("./", nil)
			requirePage("login?next=.%2F")
			require.Equal(t, http.StatusUnauthorized, logIn("wrong").Code)
			require.Contains(t, logIn(s.newKey("admin", "")).text(), "admin-key")
			requirePage("queues")
			require.Len(t, b.client.Jar.Cookies(b.page), 1)
			require.Empty(t, b.client.Jar.Cookies(b.page.JoinPath("../../../other")), "the token stays below the prefix")

			dialog, form := b.open("create-queue", nil), url.Values{}
			for _, input := range dialog.elements("name") {
				form.Set(attribute(input, "name"), attribute(input, "value"))
			}
			form.Set("queue", "a/b")
			target, foreign := attribute(dialog.elements("hx-post")[0], "hx-post"), *b
			foreign.header = http.Header{"Origin": {"https://other.example"}, "Sec-Fetch-Site": {"cross-site"}}
			require.Equal(t, http.StatusForbidden, foreign.open(target, form).Code)
			require.Zero(t, s.number(`SELECT count(*) FROM queen.queues`))

			created := s.ok(b.open(target, form))
			require.Contains(t, created.Header().Get("Set-Cookie"), "; Secure")
			require.Contains(t, b.open(created.Header().Get("HX-Redirect"), nil).Body.String(), "Created queue a/b.")
			requirePage("queue?queue=a%2Fb")
			require.NotContains(t, b.open("queues", nil).Body.String(), "Created queue", "the result is shown once")

			b.open("logout", url.Values{})
			requirePage("login")
			require.Empty(t, b.client.Jar.Cookies(b.page))
		})
	}
}
