package sdk

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/db"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/dbtest/prerequisite"
	"regent.local/regent/workers"
)

// nodeLibraries is the project that tests the TypeScript client with other libraries. Its build also checks types.
var nodeLibraries = toolChain{dir: "ts/integration", fetch: node.fetch, build: []string{"npm", "run", "--silent", "build"}}

// A nodeProject runs compiled programs of nodeLibraries against a database and a server of their own.
type nodeProject struct {
	*fixture
	env []string
}

func newNodeProject(t *testing.T) nodeProject {
	t.Parallel()
	f := &fixture{T: t, db: dbtest.New(t)}
	t.Cleanup(workers.Start(t.Context(), workers.Timers(db.New(f.db.Pool), workers.TimerConfig{Every: 100 * time.Millisecond}, nil, slog.Default())))
	f.url = serveOn(t, func(cfg *api.Config) { cfg.DatabaseURL, cfg.PoolSize = f.db.DSN, 4 })
	// postgres.js cannot read the directory of a socket from a URL.
	c := f.db.Pool.Config().ConnConfig
	return nodeProject{f, []string{"REGENT_URL=" + f.url, "DATABASE_URL=postgresql:///" + c.Database,
		"PGHOST=" + c.Host, fmt.Sprint("PGPORT=", c.Port), "PGUSER=" + c.User, "PGPASSWORD=" + c.Password}}
}

func (p nodeProject) run(program string) string {
	p.Helper()
	ctx, cancel := context.WithTimeout(p.Context(), 5*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "node", filepath.Join(nodeLibraries.dir, "build", program+".js"))
	cmd.Env = append(os.Environ(), p.env...)
	out, err := cmd.CombinedOutput()
	require.NoError(p, err, "%s: %s", program, out)
	return string(out)
}

func TestTypeScriptIntegration(t *testing.T) {
	dbtest.Slow(t)
	t.Parallel()
	examples := slices.Concat(codeBlocks(t, "ts/README.md", "ts"), codeBlocks(t, embeddingPage, "ts"))
	stale, err := filepath.Glob(filepath.Join(nodeLibraries.dir, "example-*.ts"))
	require.NoError(t, err)
	for _, file := range stale {
		require.NoError(t, os.Remove(file))
	}
	for i, example := range examples {
		require.NoError(t, os.WriteFile(filepath.Join(nodeLibraries.dir, fmt.Sprintf("example-%d.ts", i)), []byte(example), 0o600))
	}
	for _, tools := range []*toolChain{&node, &nodeLibraries} {
		if missing := tools.ready(t); missing != "" {
			prerequisite.Missing(t, "%s", missing)
		}
	}
	// examplesWith returns the programs of the guides that contain a text.
	examplesWith := func(t *testing.T, text string) (programs []string) {
		for i, example := range examples {
			if strings.Contains(example, text) {
				programs = append(programs, fmt.Sprint("example-", i))
			}
		}
		require.NotEmpty(t, programs)
		return programs
	}

	t.Run("Within", func(t *testing.T) { newNodeProject(t).run("within.test") })

	t.Run("ExamplesOfWithin", func(t *testing.T) {
		p := newNodeProject(t)
		p.query(`CREATE TABLE orders (id bigint PRIMARY KEY, customer text)`)
		for _, program := range examplesWith(t, ".within(") {
			p.run(program)
			require.Equal(t, []string{"17"}, p.query(`DELETE FROM orders RETURNING id::text`), program)
			require.Equal(t, []string{`{"id":17}`}, p.query(`SELECT payload::text FROM queen.pop_v1('orders', p_auto_ack => true)`), program)
		}
	})

	t.Run("OpenTelemetry", func(t *testing.T) {
		p := newNodeProject(t)
		p.run("otel.test")
		for _, program := range examplesWith(t, "regent-client/otel") {
			out := p.run(program)
			require.Contains(t, out, "name: 'send emails'")
			require.Contains(t, out, "name: 'process emails'")
		}
	})

	t.Run("Schemas", func(t *testing.T) {
		p := newNodeProject(t)
		p.run("schema.test")
		for _, program := range examplesWith(t, "'zod'") {
			require.Contains(t, p.run(program), "welcome, ada@example.com")
		}
	})

	t.Run("TestHelpers", func(t *testing.T) { newNodeProject(t).run("testing.test") })

	t.Run("TestServer", func(t *testing.T) {
		t.Parallel()
		regent, err := regentCommand()
		require.NoError(t, err)
		p := nodeProject{&fixture{T: t}, []string{"REGENT_BIN=" + regent}}
		p.run("server.test")
		for _, program := range examplesWith(t, "regent-client/testing") {
			p.run(program)
		}
	})
}
