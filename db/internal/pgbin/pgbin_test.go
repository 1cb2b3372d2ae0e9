package pgbin

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// fakePrograms creates a directory with fake server programs.
func fakePrograms(t *testing.T, dir string) string {
	t.Helper()
	require.NoError(t, os.MkdirAll(dir, 0o755))
	for _, name := range []string{"postgres", "initdb"} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\necho 'postgres (PostgreSQL) 14.2'\n"), 0o755))
	}
	return dir
}

func TestFindOrder(t *testing.T) {
	explicit, env, linked := fakePrograms(t, t.TempDir()), fakePrograms(t, t.TempDir()), fakePrograms(t, t.TempDir())
	path := emptyHost(t).path
	require.NoError(t, os.Symlink(filepath.Join(linked, "postgres"), filepath.Join(path, "postgres")))
	t.Setenv("PG_BINDIR", env)

	find := func(explicit string) string {
		dir, err := Find(t.Context(), explicit, 0)
		require.NoError(t, err)
		return dir
	}
	require.Equal(t, explicit, find(explicit))
	require.Equal(t, env, find(""))
	t.Setenv("PG_BINDIR", "")
	require.Equal(t, linked, find(""), "a link in PATH is resolved")

	t.Setenv("PG_BINDIR", filepath.Join(env, "missing"))
	_, err := Find(t.Context(), "", 0)
	require.ErrorContains(t, err, "PG_BINDIR")
	require.NotErrorIs(t, err, ErrNoBinaries, "a wrong explicit directory does not trigger an installation")
}

func TestNewestFolderWins(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	fakePrograms(t, filepath.Join(root, "postgresql/9/bin"))
	want := fakePrograms(t, filepath.Join(root, "postgresql/16/bin"))
	require.NoError(t, os.MkdirAll(filepath.Join(root, "postgresql/18/bin"), 0o755)) // client programs only
	require.Equal(t, want, newest([]string{filepath.Join(root, "postgresql/*/bin")}))
	require.Empty(t, newest([]string{filepath.Join(root, "nothing/*")}))
}

// The test is not parallel: if another test forks while a script is being written, running the script fails as busy.
func TestOldProgramsAreRefused(t *testing.T) {
	_, err := Major(context.Background(), fakePrograms(t, t.TempDir()))
	require.ErrorIs(t, err, ErrVersion)
	require.ErrorContains(t, err, "version 14, Regent needs 15 or newer")
}

// fakeHost records the commands; the first call of each failing one fails.
func fakeHost(t *testing.T, failing ...string) (installer, *[]string, *bytes.Buffer) {
	t.Helper()
	var ran []string
	var said bytes.Buffer
	dir := t.TempDir()
	in := installer{root: true, debian: true, conf: filepath.Join(dir, "common", "createcluster.conf"), lists: dir, log: &said,
		has: func(string) bool { return false }}
	in.run = func(_ context.Context, name string, args ...string) error {
		require.FileExists(t, in.conf, "written before the installation")
		line := name + " " + strings.Join(args[2:], " ")
		ran = append(ran, line)
		if len(failing) > 0 && strings.Contains(line, failing[0]) {
			failing = failing[1:]
			return errors.New("exit status 100")
		}
		return nil
	}
	return in, &ran, &said
}

func TestInstallUpdatesWhenNeeded(t *testing.T) {
	t.Parallel()
	const update, install = "apt-get update", "apt-get install -y --no-install-recommends postgresql"

	in, ran, said := fakeHost(t)
	require.NoError(t, in.install(context.Background()))
	require.Equal(t, []string{update, install}, *ran, "no lists yet")
	require.Contains(t, said.String(), "create_main_cluster = false")
	require.Contains(t, said.String(), "running: "+install)

	in, ran, _ = fakeHost(t)
	require.NoError(t, os.WriteFile(filepath.Join(in.lists, "debian_main_Packages"), nil, 0o600))
	require.NoError(t, in.install(context.Background()))
	require.Equal(t, []string{install}, *ran, "lists are there")

	in, ran, _ = fakeHost(t, "install")
	require.NoError(t, os.WriteFile(filepath.Join(in.lists, "debian_main_Packages"), nil, 0o600))
	require.NoError(t, in.install(context.Background()))
	require.Equal(t, []string{install, update, install}, *ran, "lists are out of date")

	in, _, _ = fakeHost(t, "update")
	require.ErrorContains(t, in.install(context.Background()), "exit status 100")
}

// The suggested command must work on its host: a shell runs it with only that host's programs in the path.
// The test is not parallel, for the same reason as TestOldProgramsAreRefused.
func TestInstallCommandByHost(t *testing.T) {
	for name, host := range map[string]struct {
		root, debian bool
		programs     string // the first is the package manager that must run
		serverIn     string // matches the package that has the server programs
	}{
		"Debian as root":       {true, true, "apt-get", "postgresql"},
		"Debian":               {false, true, "apt-get sudo", "postgresql"},
		"Debian with Homebrew": {false, true, "apt-get sudo brew", "postgresql"},
		"Fedora":               {false, false, "dnf sudo", "postgresql-server"},
		"Alpine as root":       {true, false, "apk", "postgresql"},
		"macOS":                {false, false, "brew sudo", `postgresql@\d+`},
	} {
		dir, programs := t.TempDir(), strings.Fields(host.programs)
		for _, program := range programs {
			// Homebrew refuses to run as root, and the other package managers require it.
			script := fmt.Sprintf(`[ "$ROOT" = %t ] && echo %s "$@"`, program != "brew", program)
			if program == "sudo" {
				script = `ROOT=true exec "$@"`
			}
			require.NoError(t, os.WriteFile(filepath.Join(dir, program), []byte("#!/bin/sh\n"+script+"\n"), 0o755))
		}
		in := installer{root: host.root, debian: host.debian, has: func(p string) bool { return slices.Contains(programs, p) }}
		shell := exec.Command("/bin/sh", "-c", in.command())
		shell.Env = []string{"PATH=" + dir, fmt.Sprint("ROOT=", host.root)}
		out, err := shell.CombinedOutput()
		require.NoError(t, err, "%s: %s: %s", name, in.command(), out)
		require.Regexp(t, "^"+programs[0]+" (install|add) (-.* )?"+host.serverIn+"\n$", string(out), name)
	}
	require.Contains(t, installer{has: func(string) bool { return false }}.command(), "PG_BINDIR")
}

func TestNoDefaultClusterKeepsOtherLines(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ before, after string }{
		"empty":         {"", "create_main_cluster = false\n"},
		"other lines":   {"ssl = on\n", "ssl = on\ncreate_main_cluster = false\n"},
		"no newline":    {"ssl = on", "ssl = on\ncreate_main_cluster = false\n"},
		"set otherwise": {"a = 1\ncreate_main_cluster=true\nb = 2\n", "a = 1\ncreate_main_cluster = false\nb = 2\n"},
		"comment":       {"#create_main_cluster = true\n", "#create_main_cluster = true\ncreate_main_cluster = false\n"},
	} {
		path := filepath.Join(t.TempDir(), "createcluster.conf")
		require.NoError(t, os.WriteFile(path, []byte(c.before), 0o644))
		require.NoError(t, noDefaultCluster(path), name)
		got, err := os.ReadFile(path)
		require.NoError(t, err)
		require.Equal(t, c.after, string(got), name)
	}
}

func TestEnsureKeepsWhatIsThere(t *testing.T) {
	dir := fakePrograms(t, t.TempDir())
	var said bytes.Buffer
	got, err := Ensure(context.Background(), dir, 0, &said)
	require.NoError(t, err)
	require.Equal(t, dir, got)
	require.Empty(t, said.String())
}
