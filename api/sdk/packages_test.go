package sdk

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest/prerequisite"
)

const outboxPage = "../../docs/outbox.md"

// packages lists, as shell commands, how a user of each language creates a project, adds a
// database driver, and builds and runs a program. The README says how to install the client.
var packages = []struct{ dir, file, create, driver, build, run string }{
	{dir: "go", file: "main.go", create: "go mod init app", build: "go build -mod=mod -o app .", run: "./app"},
	{
		dir: "ts", file: "main.mts",
		create: "echo {} >package.json; npm install typescript@5.9.3 @types/node@20.19.0",
		driver: "test ! -e node_modules/pg; npm install pg@8 @types/pg@8",
		build:  "node_modules/.bin/tsc --strict --skipLibCheck --module nodenext main.mts", run: "node main.mjs",
	},
	{
		dir: "python", file: "main.py", create: "python3 -m venv venv",
		driver: "test ! -e venv/lib/*/site-packages/psycopg; pip install 'psycopg[binary]'",
		build:  "test -e venv/lib/*/site-packages/regent/py.typed", run: "python -u main.py",
	},
}

// codeBlocks returns a page's fenced blocks of one language.
func codeBlocks(t *testing.T, page, language string) (blocks []string) {
	t.Helper()
	text, err := os.ReadFile(page)
	require.NoError(t, err)
	for _, match := range regexp.MustCompile("(?s)```"+language+"\n(.*?)```").FindAllStringSubmatch(string(text), -1) {
		blocks = append(blocks, match[1])
	}
	require.NotEmpty(t, blocks, "%s has no %s block", page, language)
	return blocks
}

func TestPackages(t *testing.T) {
	repo := os.Getenv("REGENT_TEST_REPO")
	if repo == "" {
		t.Skip("run .tools/test-packages")
	}
	for _, p := range packages {
		t.Run(p.dir, func(t *testing.T) {
			t.Parallel()
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
			defer cancel()
			f, project, readme := newFixture(t, language{}), t.TempDir(), filepath.Join(p.dir, "README.md")
			shell := func(script string) *exec.Cmd {
				cmd := exec.CommandContext(ctx, "sh", "-ec", `PATH="$PWD/venv/bin:$PATH"; `+script)
				cmd.Dir, cmd.Stdout, cmd.Stderr = project, &f.output, &f.output
				cmd.Env = append(cmd.Environ(), "REPO="+repo, "REGENT_URL="+f.url, "DATABASE_URL="+f.databaseURL(), "npm_config_audit=false")
				return cmd
			}
			start := func(program string) {
				require.NoError(t, os.WriteFile(filepath.Join(project, p.file), []byte(program), 0o600))
				require.NoError(t, shell(p.build).Run())
				f.worker = shell("exec " + p.run)
				require.NoError(t, f.worker.Start())
			}
			require.NoError(t, shell(p.create).Run())
			require.NoError(t, shell(codeBlocks(t, readme, "sh")[0]).Run())
			// The other examples need further libraries, and each language's own tests run them.
			consumers := slices.DeleteFunc(codeBlocks(t, readme, p.dir), func(block string) bool { return !strings.Contains(block, "billing order") })
			require.NotEmpty(t, consumers)
			for i, program := range consumers {
				start(program)
				f.await(i+1, "billing order 17")
				f.terminate()
				f.requireExit(0)
				f.awaitDone(i + 1)
			}

			require.NoError(t, shell(p.driver).Run())
			f.query(codeBlocks(t, outboxPage, "sql")[0])
			start(codeBlocks(t, outboxPage, p.dir)[0])
			f.requireExit(0)
			require.Equal(t, []string{"17"}, f.query(`SELECT id::text FROM orders`))
			require.Equal(t, []string{`{"id":17}`}, f.query(`SELECT payload::text FROM queen.pop_v1('orders', 100, 'billing')`))
		})
	}
}

func TestOutboxRecipesInSQL(t *testing.T) {
	t.Parallel()
	f := newFixture(t, language{})
	for _, block := range codeBlocks(t, outboxPage, "sql") {
		_, err := f.db.Pool.Exec(t.Context(), block)
		require.NoError(t, err, block)
	}
	popped := func(queue string) []string {
		return f.query(`SELECT partition || ' ' || (payload->>'id') FROM queen.pop_v1($1, p_batch => 10)`, queue)
	}
	require.Equal(t, []string{"customer-4 16", "customer-4 18"}, popped("orders"))
	require.Equal(t, []string{"customer-4 19", "customer-4 20"}, popped("imports"))
}

func TestPythonExamplesOfTheManual(t *testing.T) {
	t.Parallel()
	out, missing := python.run(t, serve(t), pythonProgram, "-c", strings.Join(codeBlocks(t, "../../docs/sdks.md", "python"), ""))
	if missing != "" {
		prerequisite.Missing(t, "%s", missing)
	}
	require.Equal(t, "already charged: kv_precondition\n{'total': 42}\n", out)
}
