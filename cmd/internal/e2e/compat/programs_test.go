package compat

import (
	"context"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

// source is a program in the folder of a release.
type source struct{ dir, name string }

func (s source) path() string { return filepath.Join(s.dir, s.name) }

// kind returns the name that the program has in every release and language, such as "worker".
func (s source) kind() string {
	file, _, _ := strings.Cut(s.name, "/")
	return strings.TrimSuffix(file, filepath.Ext(file))
}

// startsServer reports whether the program runs a server of its own instead of calling the one that it is given.
func (s source) startsServer() bool { return s.kind() == "helpers" || s.kind() == "embedded" }

// storesJobs reports whether the program can stop halfway, and leave its jobs to another run.
func (s source) storesJobs() bool {
	return slices.Contains([]string{"tasks", "task_options", "arguments", "task_rules", "calls", "steps", "sagas"}, s.kind())
}

// program is a fixture that has been built with the client of one tree.
type program struct {
	source
	argv, env []string
	// link, unless nil, must be called before the program runs.
	link func() ([]byte, error)
}

// command returns a command that is killed if it hangs or the test ends.
func (p program) command(t *testing.T, args ...string) *exec.Cmd {
	if p.link != nil {
		out, err := p.link()
		require.NoError(t, err, "%s", out)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*patience)
	t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, p.argv[0], slices.Concat(p.argv[1:], args)...)
	cmd.Env = append(os.Environ(), p.env...)
	return cmd
}

// language knows how to find and build the programs of one client.
type language struct {
	name, pattern string
	build         func(t *testing.T, client *tree, sources ...source) []program
}

var (
	golang    = language{"go", "*/main.go", compileGo}
	languages = []language{golang, {"typescript", "*.ts", compileTypeScript}, {"python", "*.py", preparePython}}
)

// builds holds a *build for each language, release and client, because several tests run the same programs.
var builds sync.Map

type build struct {
	sync.Mutex
	programs []program
}

// programs returns the programs that were written for a release, built with a client.
func (l language) programs(t *testing.T, written, client *tree) []program {
	entry, _ := builds.LoadOrStore([3]string{l.name, written.name, client.name}, &build{})
	b := entry.(*build)
	b.Lock()
	defer b.Unlock()
	if b.programs == nil {
		b.programs = l.build(t, client, l.sources(t, written)...)
	}
	return slices.Clone(b.programs)
}

// ofKind returns the program of a kind, which must exist.
func ofKind(programs []program, kind string) program {
	return programs[slices.IndexFunc(programs, func(p program) bool { return p.kind() == kind })]
}

// buildPath returns where a source is built with a client. The path outlasts the run, so that Go links a program again
// only if it has changed.
func (s source) buildPath(client *tree) string {
	return current.path(filepath.Join(".cache/compat", client.name, s.name+".out"))
}

func (l language) sources(t *testing.T, written *tree) (sources []source) {
	t.Helper()
	names, err := fs.Glob(os.DirFS(written.programsDir()), l.pattern)
	require.NoError(t, err)
	require.NotEmpty(t, names)
	for _, name := range names {
		sources = append(sources, source{written.programsDir(), name})
	}
	return sources
}

// compileGo names each source as a file, so that its imports resolve in the module of the client. A program is built
// only when it first runs.
func compileGo(_ *testing.T, client *tree, sources ...source) (programs []program) {
	for _, source := range sources {
		binary := source.buildPath(client)
		build := exec.Command("go", "-C", client.dir, "build", "-trimpath", "-ldflags=-s", "-o", binary, source.path())
		programs = append(programs, program{source: source, argv: []string{binary}, link: sync.OnceValues(build.CombinedOutput)})
	}
	return programs
}

// compileTypeScript checks and compiles the sources in a project that has the client as its package regent-client.
func compileTypeScript(t *testing.T, client *tree, sources ...source) (programs []program) {
	project := sources[0].buildPath(client)
	require.NoError(t, os.RemoveAll(project))
	require.NoError(t, os.CopyFS(project, os.DirFS(sources[0].dir)))
	require.NoError(t, os.RemoveAll(filepath.Join(project, "tsconfig.json"))) // tsc refuses it beside files in its arguments
	require.NoError(t, os.WriteFile(filepath.Join(project, "package.json"), []byte(readFile(t, current.path("testdata/compat/package.json"))), 0o644))
	require.NoError(t, os.Mkdir(filepath.Join(project, "node_modules"), 0o755))
	require.NoError(t, os.Symlink(client.client(t, "ts"), filepath.Join(project, "node_modules/regent-client")))
	for _, name := range []string{"node_modules/@types", "node_modules/pg", "node_modules/typescript"} {
		require.NoError(t, os.Symlink(client.path("api/sdk/ts/"+name), filepath.Join(project, name)))
	}
	tsc := exec.Command("node", "node_modules/typescript/bin/tsc", "--strict", "--skipLibCheck", "--target", "es2022",
		"--lib", "es2022", "--module", "nodenext", "--types", "node")
	tsc.Dir = project
	for _, source := range sources {
		p := program{source: source}
		p.argv = []string{"node", filepath.Join(project, strings.TrimSuffix(p.name, ".ts")+".js")}
		tsc.Args = append(tsc.Args, p.name)
		programs = append(programs, p)
	}
	output(t, tsc)
	return programs
}

func preparePython(t *testing.T, client *tree, sources ...source) (programs []program) {
	for _, source := range sources {
		programs = append(programs, program{
			source: source,
			argv:   []string{current.path(".cache/python/bin/python"), "-u", source.path()},
			// Without cached bytecode, importing the generated models takes more than a second.
			env: []string{"PYTHONPATH=" + client.client(t, "python"), "PYTHONDONTWRITEBYTECODE="},
		})
	}
	return programs
}
