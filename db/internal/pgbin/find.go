// Package pgbin finds PostgreSQL's programs, and installs them if there are none. It never removes a system package.
// It imports only a small part of the standard library, so that make can run it before a long build.
package pgbin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// ErrNoBinaries means that no PostgreSQL server programs were found.
var ErrNoBinaries = errors.New("no PostgreSQL server programs (postgres, initdb) found")

// ErrVersion means that the programs are too old, or of another major version than the data directory.
var ErrVersion = errors.New("incompatible PostgreSQL version")

const minMajor = 15

// packageGlobs are the directories in which packages put the server programs.
var packageGlobs = []string{
	"/usr/lib/postgresql/*/bin",
	"/usr/pgsql-*/bin",
	"/opt/homebrew/opt/postgresql@*/bin",
	"/usr/local/opt/postgresql@*/bin",
	"/home/linuxbrew/.linuxbrew/opt/postgresql@*/bin",
}

// Find returns the directory of programs that explicit or PG_BINDIR names, or else that of the system's PostgreSQL or of
// a private copy. It prefers programs of the given major version; zero means any supported one. It can return unsuitable
// programs if there are no others, so that the caller can say what is wrong with them.
func Find(ctx context.Context, explicit string, major int) (dir string, err error) {
	if explicit != "" {
		return namedBinaries("the given directory", explicit)
	}
	if env := os.Getenv("PG_BINDIR"); env != "" {
		return namedBinaries("PG_BINDIR", env)
	}
	system := findSystem()
	if suits(ctx, system, major) {
		return system, nil
	}
	if dir = cmp.Or(findPrivate(ctx, major), system); dir != "" {
		return dir, nil
	}
	if major != 0 {
		return Find(ctx, "", 0)
	}
	return "", ErrNoBinaries
}

func findSystem() string {
	for _, find := range []func() string{fromPath, fromPgConfig, func() string { return newest(packageGlobs) }} {
		if dir := find(); dir != "" && hasPrograms(dir) {
			return dir
		}
	}
	return ""
}

// suits reports whether the server in dir runs and has the major version, or any supported one if that is zero.
func suits(ctx context.Context, dir string, major int) bool {
	if dir == "" {
		return false
	}
	found, err := Major(ctx, dir)
	return err == nil && (major == 0 || found == major)
}

func namedBinaries(source, dir string) (string, error) {
	abs, err := filepath.Abs(dir)
	if err != nil {
		return "", fmt.Errorf("resolve %q: %w", dir, err)
	}
	if !hasPrograms(abs) {
		return "", fmt.Errorf("%s %q has no programs postgres and initdb", source, abs)
	}
	return abs, nil
}

func hasPrograms(dir string) bool {
	for _, name := range []string{"postgres", "initdb"} {
		st, err := os.Stat(filepath.Join(dir, name))
		if err != nil || st.IsDir() || st.Mode()&0o111 == 0 {
			return false
		}
	}
	return true
}

func fromPath() string {
	path, err := exec.LookPath("postgres")
	if err != nil {
		return ""
	}
	real, err := filepath.EvalSymlinks(path)
	if err != nil {
		return ""
	}
	dir, _ := filepath.Abs(filepath.Dir(real))
	return dir
}

func fromPgConfig() string {
	out, err := exec.Command("pg_config", "--bindir").Output()
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(out))
}

var versionInPath = regexp.MustCompile(`postgresql[/@](\d+)|pgsql-(\d+)`)

// newest returns the directory with the highest version number in its path that holds the programs, or "".
func newest(globs []string) string {
	var dirs []string
	for _, g := range globs {
		found, _ := filepath.Glob(g)
		dirs = append(dirs, found...)
	}
	slices.SortStableFunc(dirs, func(a, b string) int { return cmp.Compare(pathVersion(b), pathVersion(a)) })
	i := slices.IndexFunc(dirs, hasPrograms)
	if i < 0 {
		return ""
	}
	return dirs[i]
}

func pathVersion(dir string) int {
	m := versionInPath.FindStringSubmatch(dir)
	if m == nil {
		return 0
	}
	n, _ := strconv.Atoi(m[1] + m[2])
	return n
}

var versionOutput = regexp.MustCompile(`\(PostgreSQL\) (\d+)`)

// Major runs postgres --version and rejects versions that are too old.
func Major(ctx context.Context, binDir string) (int, error) {
	out, err := exec.CommandContext(ctx, filepath.Join(binDir, "postgres"), "--version").CombinedOutput()
	if err != nil {
		return 0, fmt.Errorf("run postgres --version in %q: %w: %s", binDir, err, strings.TrimSpace(string(out)))
	}
	m := versionOutput.FindSubmatch(out)
	if m == nil {
		return 0, fmt.Errorf("postgres --version in %q says %q", binDir, out)
	}
	major, _ := strconv.Atoi(string(m[1]))
	if major < minMajor {
		return 0, fmt.Errorf("%w: %q holds version %d, Regent needs %d or newer; install that and point PG_BINDIR at it",
			ErrVersion, binDir, major, minMajor)
	}
	return major, nil
}
