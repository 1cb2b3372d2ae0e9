package pgbin

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// host is a Debian machine without PostgreSQL, as an ordinary user sees it.
type host struct {
	installer
	t           *testing.T
	path, cache string
	said        *strings.Builder
}

func emptyHost(t *testing.T) host {
	home, globs := filepath.Join(t.TempDir(), "Anna's [home]"), packageGlobs
	packageGlobs = nil
	t.Cleanup(func() { packageGlobs = globs })
	h := host{t: t, path: t.TempDir(), said: &strings.Builder{}}
	for name, value := range map[string]string{
		"TOOLS": os.Getenv("PATH"), "PATH": h.path, "HOME": home, "XDG_CACHE_HOME": "", "PG_BINDIR": "", "LD_LIBRARY_PATH": "",
	} {
		t.Setenv(name, value)
	}
	h.installer = hostInstaller(h.said)
	h.root, h.debian = false, true
	h.cache, _ = cacheDir()
	return h
}

// program puts a script in PATH. It can call "programs DIR MAJOR CODE" to create a PostgreSQL that first runs the code.
func (h host) program(name, script string) {
	const start = `#!/bin/sh
PATH=$TOOLS
programs() {
	mkdir -p "$1"
	for p in postgres initdb psql; do
		printf '#!/bin/sh\n%s\necho "(PostgreSQL) %s.1"\n' "$3" "$2" >"$1/$p" && chmod +x "$1/$p"
	done
}
`
	require.NoError(h.t, os.WriteFile(filepath.Join(h.path, name), []byte(start+script), 0o755))
}

// withApt offers version 15, which needs libpq. An unrelated repository is unreachable.
func (h host) withApt(code string) host {
	h.program("apt-cache", `echo '  Depends: postgresql-15'`)
	h.program("apt-get", `case "$*" in
		*--simulate*postgresql-15*) printf 'Inst %s (1)\n' libpq5 libllvm14 libc6 ssl-cert ;;
		*download*) shift 3; for p; do touch "$p.deb"; done ;;
		*) exit 100 ;; esac`)
	h.program("dpkg", `case $2 in
		libpq5.deb) mkdir -p "$3/usr/lib/any-linux-gnu/libpq" ;;
		postgresql-*) programs "$3/usr/lib/postgresql/15/bin" 15 '[ -e "$LD_LIBRARY_PATH/libpq" ] || exit 127; `+code+`' ;;
		*) exit 2 ;; esac`)
	return h
}

func (h host) withMicromamba() host {
	h.program("micromamba", `for arg; do [ "$last" = --prefix ] && prefix=$arg; last=$arg; done; programs "$prefix/bin" "${last#*=}"`)
	return h
}

// requireEnsures checks the version that ensure provides, and that Find returns the same programs afterwards.
func (h host) requireEnsures(asked, want int) string {
	h.t.Helper()
	dir, err := h.ensure(h.t.Context(), "", asked)
	require.NoError(h.t, err, h.said)
	major, err := Major(h.t.Context(), dir)
	require.NoError(h.t, err)
	require.Equal(h.t, want, major, h.said)
	found, err := Find(h.t.Context(), "", asked)
	require.NoError(h.t, err)
	require.Equal(h.t, dir, found)
	return dir
}

func TestPrivateCopyIsInstalledOnce(t *testing.T) {
	h := emptyHost(t).withApt("").withMicromamba()
	dir := h.requireEnsures(0, 15)
	require.Contains(t, h.said.String(), "psql, are in "+dir)
	h.said.Reset()
	h.requireEnsures(0, 15)
	require.Empty(t, h.said.String())
}

func TestCopyThatDoesNotWorkIsRejected(t *testing.T) {
	for _, fault := range []string{"postgres --version", "psql", "initdb -D", "timezone="} {
		t.Run(fault, func(t *testing.T) {
			h := emptyHost(t).withApt(`case "${0##*/} $*" in *"` + fault + `"*) echo a file is missing >&2; exit 1; esac`)
			_, err := h.ensure(t.Context(), "", 0)
			require.ErrorIs(t, err, ErrNoBinaries)
			require.ErrorContains(t, err, "sudo apt-get install")
			require.Contains(t, h.said.String(), "a file is missing")
			h.withMicromamba().requireEnsures(0, 17)
		})
	}
}

func TestInterruptedOrDamagedCopyIsReplaced(t *testing.T) {
	h := emptyHost(t).withApt("")
	dir := h.requireEnsures(0, 15)
	for _, missing := range []string{filepath.Dir(dir), filepath.Join(dir, "initdb")} {
		old, err := filepath.EvalSymlinks(dir)
		require.NoError(t, err)
		require.NoError(t, os.Remove(missing))
		_, err = Find(t.Context(), "", 0)
		require.ErrorIs(t, err, ErrNoBinaries)
		h.requireEnsures(0, 15)
		require.NoDirExists(t, old)
	}
}

func TestCopyMatchesTheDataDirectory(t *testing.T) {
	h := emptyHost(t).withApt("").withMicromamba()
	first := h.requireEnsures(0, 15)
	h.requireEnsures(16, 16)
	require.DirExists(t, first)
	h.program("postgres", `echo '(PostgreSQL) 18.1'`)
	h.program("initdb", "")
	h.requireEnsures(0, 18)
	h.requireEnsures(15, 15)
}

func TestOldProgramsAreReplacedUnlessNamed(t *testing.T) {
	h := emptyHost(t).withApt("")
	t.Setenv("PG_BINDIR", fakePrograms(t, h.path))
	dir, err := h.ensure(t.Context(), "", 0)
	require.NoError(t, err)
	require.Equal(t, h.path, dir)
	require.NoDirExists(t, h.cache)
	t.Setenv("PG_BINDIR", "")
	h.requireEnsures(0, 15)
}

func TestSecondInstallationWaitsForTheFirst(t *testing.T) {
	h := emptyHost(t).withMicromamba()
	said, log := io.Pipe()
	second := make(chan error, 1)
	fetch := func(ctx context.Context, prefix, scratch string, major int) error {
		go func() {
			_, err := installer{log: log}.installPrivate(ctx, nil, 0) // without sources, it needs the first one's copy
			_ = log.Close()
			second <- err
		}()
		_, err := said.Read(make([]byte, 1000))
		require.NoError(t, err, "the second installation says that it waits")
		return fetchConda(ctx, prefix, scratch, major)
	}
	_, err := h.installPrivate(t.Context(), []source{{"test", fetch}}, 0)
	require.NoError(t, err)
	require.NoError(t, <-second)
}
