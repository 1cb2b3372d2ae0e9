package integration

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// packages lists, as shell commands, how a user of each language creates a project, adds a
// database driver, and builds and runs a program. The README says how to install the client.
// check fails unless an installation is complete and has brought no optional dependency.
var packages = []struct{ dir, file, create, check, compiler, driver, build, run string }{
	{
		dir: "go", file: "main.go", create: "go mod init app",
		check: `imports() { mkdir -p check; echo "package check; import _ \"regent.local/regent/api/sdk/$1\"" >check/check.go; go list -mod=mod -deps ./check; }
			imports go
			if grep -E 'gorm.io|opentelemetry' go.mod; then exit 1; fi
			for module in $OPTIONAL_GO_MODULES; do imports $module; done
			rm -r check`,
		build: "go build -mod=mod -o app .", run: "./app",
	},
	{
		dir: "ts", file: "main.mts", create: "echo {} >package.json",
		check: `test "$(ls node_modules)" = regent-client
			node --input-type=module --eval 'import "regent-client"; import "regent-client/testing"; import "regent-client/dist/gen/sdk.gen.js"'`,
		compiler: "npm install typescript@7.1.2 @types/node@26.6.13",
		driver:   "npm install pg@8 @types/pg@8",
		build:    "node_modules/.bin/tsc --strict --skipLibCheck --module nodenext main.mts", run: "node main.mjs",
	},
	{
		dir: "python", file: "main.py", create: "python3 -m venv venv",
		check:  "python -c 'import regent.testing'; test ! -e venv/lib/*/site-packages/psycopg; test ! -e venv/lib/*/site-packages/opentelemetry",
		driver: "pip install 'psycopg[binary]'",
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

// installationEnv returns the variables that the READMEs' commands use, and keeps what they fetch out of the user's caches.
func installationEnv(t *testing.T, repo string) []string {
	output := func(program string, args ...string) string {
		out, err := exec.CommandContext(t.Context(), program, args...).Output()
		require.NoError(t, err)
		return strings.TrimSpace(string(out))
	}
	modules, err := filepath.Glob("go/*/go.mod")
	require.NoError(t, err)
	require.NotEmpty(t, modules)

	// Go takes no file URL, so git rewrites this one. It may not reach any host.
	const host = "git.example.invalid"
	scratch := t.TempDir()
	gitConfig := filepath.Join(scratch, "gitconfig")
	require.NoError(t, os.WriteFile(gitConfig, fmt.Appendf(nil, `
		[include] path = ~/.gitconfig
		[url %q] insteadOf = https://%s/team/regent
		[protocol] allow = never
		[protocol "file"] allow = always
	`, repo, host), 0o600))
	return []string{
		"REPO=" + repo, "SOURCE=" + host + "/team/regent.git", "COMMIT=" + output("git", "rev-parse", "HEAD"),
		"OPTIONAL_GO_MODULES=" + strings.ReplaceAll(strings.Join(modules, " "), "/go.mod", ""),
		"GIT_CONFIG_GLOBAL=" + gitConfig, "GOPRIVATE=" + host,
		"GOPROXY=file://" + output("go", "env", "GOMODCACHE") + "/cache/download," + strings.TrimSuffix(output("go", "env", "GOPROXY"), ",direct"),
		"GOMODCACHE=" + filepath.Join(scratch, "modules"), "GOFLAGS=" + output("go", "env", "GOFLAGS") + " -modcacherw",
		"npm_config_store_dir=" + filepath.Join(scratch, "pnpm"), "npm_config_audit=false", "npm_config_prefer_offline=true",
	}
}

// TestPackages installs each client in every way that its README describes, and runs the examples with the first.
//
//test:stage
func TestPackages(t *testing.T) {
	repo := os.Getenv("REGENT_TEST_REPO")
	if repo == "" {
		t.Skip("run .tools/test/packages")
	}
	env := installationEnv(t, repo)
	for _, p := range packages {
		readme := filepath.Join(p.dir, "README.md")
		for method, install := range matchingBlocks(t, readme, "sh", `\$(REPO|SOURCE)`) {
			t.Run(fmt.Sprint(p.dir, "/", method+1), func(t *testing.T) {
				t.Parallel()
				ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
				defer cancel()
				f, project := newFixture(t, language{}), t.TempDir()
				shell := func(script string) *exec.Cmd {
					cmd := exec.CommandContext(ctx, "sh", "-ec", `PATH="$PWD/venv/bin:$PWD/tools/node_modules/.bin:$PATH"; `+script)
					cmd.Dir, cmd.Stdout, cmd.Stderr = project, &f.output, &f.output
					cmd.Env = slices.Concat(cmd.Environ(), env, []string{"REGENT_URL=" + f.url, "DATABASE_URL=" + f.databaseURL()})
					return cmd
				}
				run := func(script string) { require.NoError(t, shell(script).Run(), script) }
				start := func(program string) {
					program = strings.ReplaceAll(program, defaultURL, f.url)
					require.NoError(t, os.WriteFile(filepath.Join(project, p.file), []byte(program), 0o600))
					run(p.build)
					f.worker = shell("exec " + p.run)
					require.NoError(t, f.worker.Start())
				}
				if strings.Contains(install, "pnpm") {
					run("npm install --prefix tools pnpm@10.34.10")
				}
				run(p.create)
				run(install)
				run(p.check)
				if method > 0 {
					return
				}

				run(p.compiler)
				// The other examples need further libraries, and each language's own tests run them.
				for i, program := range matchingBlocks(t, readme, p.dir, "billing order") {
					start(program)
					f.await(i+1, "billing order 17")
					f.terminate()
					f.requireExit(0)
					f.awaitDone(i + 1)
				}

				run(p.driver)
				f.exec(`CREATE TABLE orders (id bigint PRIMARY KEY, customer text)`)
				start(matchingBlocks(t, readme, p.dir, "INSERT INTO orders")[0])
				f.requireExit(0)
				require.Equal(t, []string{"17"}, f.query(`SELECT id::text FROM orders`))
				require.Equal(t, []string{`{"id":17}`}, f.query(`SELECT payload::text FROM queen.pop_v1('shipments', 100, 'billing')`))
			})
		}
	}
}

// matchingBlocks returns those of a page's blocks of one language that match a regular expression.
func matchingBlocks(t *testing.T, page, language, pattern string) []string {
	t.Helper()
	blocks := slices.DeleteFunc(codeBlocks(t, page, language), func(block string) bool { return !regexp.MustCompile(pattern).MatchString(block) })
	require.NotEmpty(t, blocks, "%s has no %s block with %s", page, language, pattern)
	return blocks
}
