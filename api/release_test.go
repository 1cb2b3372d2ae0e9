package api_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/db/migrate"
)

//test:quick
func TestFilesHaveTheVersionOfTheRelease(t *testing.T) {
	t.Parallel()
	version := api.DefaultConfig().Version
	npm := regexp.MustCompile(`"name": "regent-client",\s*"version": "(.*)"`)
	for file, pattern := range map[string]*regexp.Regexp{
		"api/sdk/python/pyproject.toml":            regexp.MustCompile(`(?m)^version = "(.*)"`),
		"api/sdk/python/regent/_core/_release.py":  regexp.MustCompile(`(?m)^VERSION = "(.*)"`),
		"api/sdk/go/core_release.go":               regexp.MustCompile(`(?m)^const version = "(.*)"`),
		"api/sdk/ts/src/core/release.ts":           regexp.MustCompile(`const VERSION = '(.*)'`),
		"api/sdk/ts/package.json":                  npm,
		"api/sdk/ts/package-lock.json":             npm,
		"api/sdk/ts/integration/package-lock.json": npm,
	} {
		text, err := os.ReadFile("../" + file)
		require.NoError(t, err)
		found := pattern.FindAllStringSubmatch(string(text), -1)
		require.NotEmpty(t, found, file)
		for _, match := range found {
			if match[1] != version {
				t.Errorf("in %s, change the version of regent-client from %s to %s", file, match[1], version)
			}
		}
	}
	notes, err := os.ReadFile("../docs/reference/releases.md")
	require.NoError(t, err)
	require.Equal(t, "## "+version, regexp.MustCompile(`(?m)^## .*`).FindString(string(notes)),
		"begin docs/reference/releases.md with a section for this version")
}

func TestServerShowsItsVersionAndCommit(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(c *api.Config) { c.Commit = "abc" })
	for path, format := range map[string]string{
		"/health":             `"version":"0.%d.0","commit":"abc"`,
		"/metrics/prometheus": `queen_build_info{commit="abc",version="0.%d.0"} 1`,
		"/console/":           "Version 0.%d.0 (abc)",
	} {
		response := httptest.NewRecorder()
		ts.Server.Handler().ServeHTTP(response, httptest.NewRequest(http.MethodGet, "http://localhost"+path, nil))
		require.Contains(t, response.Body.String(), fmt.Sprintf(format, migrate.Release))
	}
}

func TestEveryResponseNamesTheRelease(t *testing.T) {
	t.Parallel()
	const origin = "https://shop.example"
	open := apitest.NewServer(t, func(c *api.Config) { c.Version, c.CORSOrigins = "custom", []string{origin} })
	guarded := apitest.NewServerOn(t, open.DB, func(c *api.Config) { c.APIKeys = true })
	check := func(server *api.Server, line, origin string, status int) http.Header {
		method, path, _ := strings.Cut(line, " ")
		request, response := httptest.NewRequest(method, "http://localhost"+path, nil), httptest.NewRecorder()
		request.Header.Set("Origin", origin)
		request.Header.Set("Access-Control-Request-Method", http.MethodPost)
		server.Handler().ServeHTTP(response, request)
		require.Equal(t, status, response.Code, line)
		header := response.Result().Header
		require.Equal(t, []string{strconv.Itoa(migrate.Release)}, header.Values("Regent-Release"), line)
		return header
	}
	for line, status := range map[string]int{
		"GET /livez": 200, "GET /openapi.json": 200, "GET /missing": 404, "POST /api/v1/push": 400, "PUT /api/v1/push": 405,
		"GET /api/v1/pop/queue/q?wait=true&timeout=1": 204,
	} {
		require.Contains(t, check(open.Server, line, origin, status).Get("Access-Control-Expose-Headers"), "Regent-Release", line)
	}
	check(open.Server, "OPTIONS /api/v1/push", origin, 204)
	check(open.Server, "POST /api/v1/push", "https://other.example", 403)
	check(open.Server, "GET /console/", "", 200)
	check(open.Server, "GET /console/missing", "", 404)
	check(guarded.Server, "POST /api/v1/push", "", 401)
}
