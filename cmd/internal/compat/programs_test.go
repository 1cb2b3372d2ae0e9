package compat

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// program is a fixture that has been built with the client of one tree.
type program struct {
	// source is the path of the fixture.
	source    string
	argv, env []string
}

// command returns a command that is killed if it hangs or the test ends.
func (p program) command(t *testing.T, args ...string) *exec.Cmd {
	ctx, cancel := context.WithTimeout(t.Context(), 2*patience)
	t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, p.argv[0], slices.Concat(p.argv[1:], args)...)
	cmd.Env = append(os.Environ(), p.env...)
	return cmd
}

// name returns the path of the source below testdata/compat.
func (p program) name() string {
	return strings.TrimPrefix(p.source, current.path("testdata/compat")+"/")
}

// language knows how to find and build the programs of one client.
type language struct {
	name, pattern string
	build         func(t *testing.T, client *tree, sources ...string) []program
}

var (
	golang    = language{"go", "*/main.go", compileGo}
	languages = []language{golang, {"typescript", "*.ts", compileTypeScript}, {"python", "*.py", preparePython}}
)

// programs builds the programs that were written for the given releases.
func (l language) programs(t *testing.T, client *tree, written ...*tree) []program {
	t.Helper()
	var sources []string
	for _, r := range written {
		found, err := filepath.Glob(r.fixture(l.pattern))
		require.NoError(t, err)
		require.NotEmpty(t, found)
		sources = append(sources, found...)
	}
	return l.build(t, client, sources...)
}

// compileGo names each source as a file, so that its imports resolve in the module of the client.
func compileGo(t *testing.T, client *tree, sources ...string) (programs []program) {
	for _, source := range sources {
		binary := filepath.Join(t.TempDir(), "program")
		output(t, exec.Command("go", "-C", client.dir, "build", "-trimpath", "-ldflags=-s", "-o", binary, source))
		programs = append(programs, program{source: source, argv: []string{binary}})
	}
	return programs
}

// compileTypeScript checks and compiles the sources in a project that has the client as its package regent-client.
func compileTypeScript(t *testing.T, client *tree, sources ...string) (programs []program) {
	project := t.TempDir()
	require.NoError(t, os.CopyFS(project, os.DirFS(current.path("testdata/compat"))))
	require.NoError(t, os.Mkdir(filepath.Join(project, "node_modules"), 0o755))
	for name, target := range map[string]string{"regent-client": ".", "@types": "node_modules/@types", "typescript": "node_modules/typescript"} {
		require.NoError(t, os.Symlink(client.path("api/sdk/ts/"+target), filepath.Join(project, "node_modules", name)))
	}
	tsc := exec.Command("node", "node_modules/typescript/bin/tsc", "--strict", "--skipLibCheck", "--target", "es2022",
		"--lib", "es2022", "--module", "nodenext", "--types", "node")
	tsc.Dir = project
	for _, source := range sources {
		p := program{source: source}
		p.argv = []string{"node", filepath.Join(project, strings.TrimSuffix(p.name(), ".ts")+".js")}
		tsc.Args = append(tsc.Args, p.name())
		programs = append(programs, p)
	}
	output(t, tsc)
	return programs
}

func preparePython(_ *testing.T, client *tree, sources ...string) (programs []program) {
	for _, source := range sources {
		programs = append(programs, program{
			source: source,
			argv:   []string{current.path(".cache/python/bin/python"), "-u", source},
			// Without cached bytecode, importing the generated models takes more than a second.
			env: []string{"PYTHONPATH=" + client.path("api/sdk/python"), "PYTHONDONTWRITEBYTECODE="},
		})
	}
	return programs
}
