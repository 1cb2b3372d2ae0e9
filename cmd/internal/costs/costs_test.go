package main

import (
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"regent.local/regent/db/dbtest"
)

func TestMain(m *testing.M) { dbtest.Main(m) }

// With three times the jobs, customers and large payloads, no cost grows more than its line in probes.txt allows. The flag -v
// shows all of them.
//
//test:slow
func TestCostsGrowAsListed(t *testing.T) {
	const factor = 3
	small := countAll(t, size{Jobs: 2000, Tasks: 10, Documents: 1})
	large := countAll(t, size{Jobs: 2000 * factor, Tasks: 10, Documents: factor})
	for _, p := range probes() {
		// An index that is one level deeper makes a lookup read three buffers instead of two.
		allowed := map[string]float64{"flat": 1.5, "capped": 1.5, "linear": 1.5 * factor}[p.growth]
		if p.growth == "timed" || p.growth == "varies" {
			continue
		}
		require.Positive(t, allowed, "%s has an unknown growth", p)
		before, after := small[p], large[p]
		t.Logf("%-6s %6d %6d buffers, %6d %6d KiB: %s", p.growth, before.Buffers, after.Buffers, before.Allocated>>10, after.Allocated>>10, p)
		assert.LessOrEqual(t, after.Buffers, int64(allowed*float64(before.Buffers))+300, "buffers of %s", p)
		if p.kind == "page" && !strings.HasPrefix(p.target, "/console/export") {
			allowed = 1.5
		}
		// The count covers the whole process, in which over 2 MiB of unrelated allocations can fall into any probe.
		assert.LessOrEqual(t, after.Allocated, uint64(allowed*float64(before.Allocated))+4<<20, "bytes allocated by %s", p)
	}
}

func countAll(t *testing.T, installation size) map[probe]cost {
	t.Helper()
	dsn := dbtest.New(t).DSN
	require.NoError(t, build(t.Context(), dsn, installation, slog.New(slog.DiscardHandler)))
	s, err := openSite(t.Context(), dsn)
	require.NoError(t, err)
	defer func() { require.NoError(t, s.close()) }()
	require.NoError(t, s.catchUp(t.Context()))
	costs := map[probe]cost{}
	for _, p := range probes() {
		if p.growth != "timed" {
			var c cost
			require.NoError(t, s.reportWorker(t.Context()))
			if p.growth == "capped" {
				limitCounting(t, s, "20")
			}
			assert.NoError(t, s.run(t.Context(), p, func(work func() error) error { return s.countWork(t.Context(), &c, work) }), p)
			if p.growth == "capped" {
				limitCounting(t, s, "DEFAULT")
			}
			costs[p] = c
		}
	}
	return costs
}

// limitCounting sets the number of partitions beyond which a queue is too large to count, in present and future sessions.
func limitCounting(t *testing.T, s *site, partitions string) {
	t.Helper()
	database := pgx.Identifier{s.pool.Config().ConnConfig.Database}.Sanitize()
	require.NoError(t, s.query(t.Context(), `ALTER DATABASE `+database+` SET regent.max_counted_partitions TO `+partitions))
	_, err := s.buffers(t.Context()) // the sessions would otherwise report their reads during the next probe
	require.NoError(t, err)
	s.pool.Reset()
}

// withoutProbe lists what needs none, because it reads no stored data or only the row that it changes.
var withoutProbe = map[string][]string{
	"page": {"create-queue", "push", "push-copy", "pause-queue", "pause-group", "lift-holds", "limit-group", "dead-letter-message", "cancel-job",
		"force-cancel-job", "retry-job", "rewind-job", "signal-job", "send-to-job", "replay", "delete-dead-letters", "cancel-timer", "create-schedule", "pause-schedule", "fire-schedule",
		"delete-schedule", "delete-key", "delete-stream", "pause", "enqueue", "detach-task", "edit-key"},
	"command": {"ack", "bench", "context delete", "context list", "context set", "context show", "context use", "dev", "dlq replay",
		"group dead-letter", "group limit", "group pause", "group resume", "help", "job enqueue", "job signal", "job send", "key create", "key revoke", "kv delete",
		"kv incr", "kv put", "message delete", "message retry", "migrate print", "migrate up", "openapi", "pop", "push", "queue apply",
		"queue pause", "queue resume", "schedule delete", "schedule fire", "schedule pause", "schedule resume", "schedule set", "serve",
		"task detach", "task limit", "timer cancel", "timer schedule", "version", "worker retire",
		"sink restore", "sink verify"}, // these two read an archive
	"route": {"/auth/login", "/api/v1/pop", "/api/v1/pop/queue/{queue}", "/api/v1/pop/queue/{queue}/partition/{partition}"},
}

func TestEverythingThatReadsHasAProbe(t *testing.T) {
	commands := namesIn(t, "docs/reference/cli.md", `(?m)^##+ regent (.+)$`)
	commands = slices.DeleteFunc(slices.Clone(commands), func(name string) bool {
		return slices.ContainsFunc(commands, func(other string) bool { return strings.HasPrefix(other, name+" ") })
	})
	for kind, c := range map[string]struct {
		names   []string
		pattern string // matches the target of a probe, with NAME for the name
	}{
		"loop":    {slices.DeleteFunc(namesIn(t, "workers/*.go", `(?m)^func ([A-Z]\w+)\(.*\) \*Loop \{`), isSingleton), `^NAME$`},
		"page":    {namesIn(t, "api/console/routes.go", `(?m)^\t\t"(?:\{\$\})?([^"]*)":`), `^/console/NAME(\?|$)`},
		"command": {commands, `^NAME( |$)`},
		"route":   {readingRoutes(t), `^NAME(\?|$)`},
		"query":   {namesIn(t, "sql/functions/8_installation/1_views/*.sql", `VIEW (queen\.[a-z]\w+) AS`), `NAME\b`},
	} {
		for _, name := range c.names {
			segments := regexp.MustCompile(`\\\{\w+\\\}`).ReplaceAllLiteralString(regexp.QuoteMeta(name), `[^/?]+`)
			pattern := regexp.MustCompile(strings.Replace(c.pattern, "NAME", segments, 1))
			measured := slices.ContainsFunc(probes(), func(p probe) bool { return p.kind == kind && pattern.MatchString(p.target) })
			assert.True(t, measured || slices.Contains(withoutProbe[kind], name), "add the %s %q to cmd/internal/costs/probes.txt", kind, name)
		}
	}
}

func isSingleton(constructor string) bool { return constructor == "Singleton" }

// namesIn returns the first group of each match in some files of the repository.
func namesIn(t *testing.T, files, pattern string) (names []string) {
	t.Helper()
	paths, err := filepath.Glob("../../../" + files)
	require.NoError(t, err)
	for _, path := range paths {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(string(text), -1) {
			names = append(names, match[1])
		}
	}
	require.Greater(t, len(names), 5, "%s no longer matches %s", pattern, files)
	return names
}

func readingRoutes(t *testing.T) (paths []string) {
	t.Helper()
	var document struct{ Paths map[string]map[string]any }
	text, err := os.ReadFile("../../../api/openapi.yaml")
	require.NoError(t, err)
	require.NoError(t, yaml.Unmarshal(text, &document))
	for path, operations := range document.Paths {
		if operations["get"] != nil {
			paths = append(paths, path)
		}
	}
	require.NotEmpty(t, paths)
	return paths
}
