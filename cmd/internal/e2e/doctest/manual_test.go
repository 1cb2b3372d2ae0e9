package doctest

import (
	"bytes"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/cli"
	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/db/dbtest/prerequisite"
	"regent.local/regent/db/embedded"
)

const (
	root       = "../../../../"
	defaultURL = "http://127.0.0.1:6632"
)

func TestMain(m *testing.M) { clitest.Main(m, cli.Run) }

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	return string(text)
}

// markdownFiles returns the pages in a directory and below it, without those of installed packages.
func markdownFiles(t *testing.T, dir string) (paths []string) {
	require.NoError(t, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && path != dir && entry.IsDir() && (entry.Name() == "node_modules" || entry.Name()[0] == '.') {
			return fs.SkipDir
		} else if filepath.Ext(path) == ".md" {
			paths = append(paths, path)
		}
		return err
	}))
	return paths
}

func pages(t *testing.T) []string {
	return append(markdownFiles(t, root+"docs"), root+"README.md")
}

// blocks returns the contents of a page's code blocks in the given language.
func blocks(page, language string) (code string) {
	for _, m := range regexp.MustCompile("(?s)```"+language+"\n(.*?)```").FindAllStringSubmatch(page, -1) {
		code += m[1]
	}
	return code
}

// programs returns commands that save a page's Python blocks whose first line is a comment with a file name.
func programs(page string) (script string) {
	for _, m := range regexp.MustCompile("(?s)```python\n(# (\\w+\\.py)\n.*?)```").FindAllStringSubmatch(page, -1) {
		script += "cat > " + m[2] + " <<'PROGRAM'\n" + m[1] + "PROGRAM\n"
	}
	return script
}

// splitExample separates a command, with its continuation lines or here-document, from its expected output.
func splitExample(example string) (command, output string) {
	end := regexp.MustCompile(`[^\\]\n`).FindStringIndex(example)[1]
	if m := regexp.MustCompile(`<<'?(\w+)`).FindStringSubmatch(example[:end]); m != nil {
		end = strings.Index(example, "\n"+m[1]+"\n") + len(m[1]) + 2
	}
	return example[:end], example[end:]
}

// requireOutput compares output without regard to white space. "..." matches any text.
func requireOutput(t *testing.T, command, want, got string) {
	t.Helper()
	compact := func(s string) string { return strings.Join(strings.Fields(s), "") }
	pattern := "^" + strings.ReplaceAll(regexp.QuoteMeta(compact(want)), `\.\.\.`, ".*") + "$"
	require.Regexp(t, pattern, compact(got), "$ %s%s", command, got)
}

// shell runs a script as if in the directory where "make run" was started, with the programs of a virtual environment.
func shell(t *testing.T, venv, script string) string {
	t.Helper()
	server, program := clitest.Shared(t), clitest.Program(t)
	dir := t.TempDir()
	require.NoError(t, os.Symlink(server.Dir, filepath.Join(dir, ".regent")))
	require.NoError(t, os.Symlink(program.Path, filepath.Join(dir, "regent")))
	script = "trap 'kill $(jobs -p) 2>/dev/null || true' EXIT\n" + strings.ReplaceAll(script, defaultURL, server.URL)
	cmd := exec.CommandContext(t.Context(), "bash", "-eo", "pipefail", "-c", script)
	var stderr bytes.Buffer
	cmd.Dir, cmd.Stderr = dir, &stderr
	postgresql, err := embedded.FindBinaries("")
	require.NoError(t, err)
	cmd.Env = append(program.Env, "PATH="+dir+":"+venv+"/bin:"+os.Getenv("PATH")+":"+postgresql, "REGENT_URL="+server.URL)
	out, err := cmd.Output()
	require.NoError(t, err, "%s\n%s", out, &stderr)
	return string(out)
}

// emptyDatabase returns commands that create a database for a page, and set DATABASE_URL to it.
func emptyDatabase(t *testing.T, page string) string {
	address, err := url.Parse(clitest.Shared(t).DSN(t))
	require.NoError(t, err)
	address.Path = strings.TrimSuffix(filepath.Base(page), ".md")
	return fmt.Sprintf("psql \"$(cat .regent/dsn)\" -qc 'CREATE DATABASE %q'\nexport DATABASE_URL='%s'\n", address.Path, address)
}

//test:slow
func TestConsoleExamples(t *testing.T) {
	if _, err := exec.LookPath("curl"); err != nil {
		prerequisite.Missing(t, "curl is not installed")
	}
	venv := installPython(t)
	t.Run("worker.py", func(t *testing.T) { runReadmeWorker(t, venv) })
	for _, path := range pages(t) {
		examples := regexp.MustCompile(`(?m)^\$ `).Split(blocks(read(t, path), "console"), -1)[1:]
		if len(examples) == 0 {
			continue
		}
		t.Run(strings.TrimPrefix(path, root), func(t *testing.T) {
			script := programs(read(t, path))
			if strings.Contains(script, "DATABASE_URL") {
				script += emptyDatabase(t, path)
			}
			for _, example := range examples {
				command, _ := splitExample(example)
				script += command + `printf '\0'` + "\n"
			}
			outputs := strings.Split(shell(t, venv, script), "\x00")
			for i, example := range examples {
				command, want := splitExample(example)
				requireOutput(t, command, want, outputs[i])
			}
		})
	}
}
