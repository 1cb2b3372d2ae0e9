package console_test

import (
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
)

//test:quick
func TestLogin(t *testing.T) {
	s := newSite(t, requireKeys)
	form := "token=" + s.newKey("read-only", "")
	login := s.get("queues?sort=age").Header().Get("Location")
	for _, token := range []string{"", api.KeyPrefix + "wrong", s.newKey("write-only", "")} {
		rejected := s.send(http.MethodPost, login, "token="+token)
		require.Contains(t, rejected.text(), "Login failed")
		require.Empty(t, rejected.Header().Get("Set-Cookie"))
	}
	accepted := s.send(http.MethodPost, login, form)
	require.Equal(t, "queues?sort=age", accepted.Header().Get("Location"))
	cookie, attributes, _ := strings.Cut(accepted.Header().Get("Set-Cookie"), "; ")
	require.Equal(t, "HttpOnly; SameSite=Lax", attributes)
	require.Contains(t, s.send(http.MethodPost, "https://localhost/console/login", form).Header().Get("Set-Cookie"), "Secure")

	browser := s.with("Cookie", cookie)
	require.Contains(t, browser.text("queues"), "read-only-key")
	require.Equal(t, http.StatusUnauthorized, browser.get("/api/v1/whoami").Code, "the API ignores the cookie")
	require.Equal(t, http.StatusUnauthorized, s.with("HX-Request", "true").get("queues?panel=queues").Code)
	for _, next := range []string{"//example.com", "https://example.com", `\\example.com`, "../api/v1/pop", "javascript:1"} {
		require.Equal(t, "./", browser.get("login?next="+url.QueryEscape(next)).Header().Get("Location"), next)
	}
}

func TestOtherSitesCannotUseTheConsole(t *testing.T) {
	s := newSite(t)
	for _, foreign := range []site{s.with("Sec-Fetch-Site", "same-site"), s.with("Origin", "https://example.com")} {
		require.Equal(t, http.StatusForbidden, foreign.send(http.MethodPost, "create-queue", "queue=orders").Code)
		require.Contains(t, foreign.text("queues"), "No queues yet", "links from other sites work")
	}
	require.Equal(t, http.StatusForbidden, s.get("http://example.com/console/queues").Code, "DNS rebinding")
	require.Contains(t, s.get("./").Header().Get("Content-Security-Policy"), "default-src 'none'; script-src 'self'; style-src 'self';")
}

func TestConsoleSetting(t *testing.T) {
	s := newSite(t)
	require.Equal(t, "console/", s.get("/").Header().Get("Location"))
	off := s.server(func(cfg *api.Config) { cfg.Console = api.ConsoleOff })
	for _, target := range []string{"/", "./", "queues", "static/console.css"} {
		require.Equal(t, http.StatusNotFound, off.get(target).Code, target)
	}
	_, err := api.ConfigFromEnv(func(name string) (string, bool) { return "readonly", name == "REGENT_CONSOLE" })
	require.ErrorContains(t, err, "REGENT_CONSOLE must be on, read-only or off")
}

// Browsers share cookies among the ports of a host.
func TestServersOnOneHostKeepSeparateLogins(t *testing.T) {
	s := newSite(t, requireKeys)
	jar, err := cookiejar.New(nil)
	require.NoError(t, err)
	browser := http.Client{Jar: jar}
	page := func(r *http.Response, err error) string {
		require.NoError(t, err)
		defer r.Body.Close()
		body, err := io.ReadAll(r.Body)
		require.NoError(t, err)
		return string(body)
	}
	var consoles []string
	for _, role := range []string{"read-only", "admin"} {
		server := httptest.NewServer(s.handler)
		t.Cleanup(server.Close)
		consoles = append(consoles, server.URL+"/console/")
		page(browser.PostForm(server.URL+"/console/login", url.Values{"token": {s.newKey(role, "")}}))
	}
	require.Contains(t, page(browser.Get(consoles[0])), "read-only-key")
	page(browser.PostForm(consoles[0]+"logout", nil))
	require.NotContains(t, page(browser.Get(consoles[0])), "read-only-key")
	require.Contains(t, page(browser.Get(consoles[1])), "admin-key")
}
