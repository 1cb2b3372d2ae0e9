package migrate

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"regent.local/regent/sql"
)

// source is what a migration applies. Tests replace it.
type source struct {
	migrations fs.FS // goose files at the top level
	functions  fs.FS // function files, at any depth
	release    int
	// oldestServer is the oldest release that can use the schema. Zero admits no other release.
	oldestServer int
}

func builtin() (source, error) {
	migrations, err := fs.Sub(sql.Migrations, "migrations")
	if err != nil {
		return source{}, fmt.Errorf("open embedded migrations: %w", err)
	}
	functions, err := fs.Sub(sql.Functions, "functions")
	if err != nil {
		return source{}, fmt.Errorf("open embedded functions: %w", err)
	}
	return source{migrations: migrations, functions: functions, release: Release, oldestServer: oldestServer}, nil
}

// file is one function file.
type file struct {
	path string
	text string
}

// target is the schema that a source describes.
type target struct {
	migrations   []migration // by version, ascending
	files        []file      // function files in path order
	hash         string      // of paths and contents of the function files
	release      int
	oldestServer int
}

// version is the newest migration, 0 for none.
func (t target) version() int64 {
	if len(t.migrations) == 0 {
		return 0
	}
	return t.migrations[len(t.migrations)-1].version
}

// read loads a source. Its hash covers the paths too: moving a file changes the
// order in which views replace each other.
func (src source) read() (target, error) {
	migrations, err := src.migrationFiles()
	if err != nil {
		return target{}, err
	}
	t := target{migrations: migrations, release: src.release, oldestServer: src.oldestServer}
	t.files, err = readFiles(src.functions)
	if err != nil {
		return target{}, fmt.Errorf("read function files: %w", err)
	}
	sum := sha256.New()
	for _, f := range t.files {
		fmt.Fprintf(sum, "%s\n%d\n%s", f.path, len(f.text), f.text)
	}
	t.hash = hex.EncodeToString(sum.Sum(nil))
	return t, nil
}

// readFiles returns every .sql file below fsys in path order.
func readFiles(fsys fs.FS) ([]file, error) {
	var files []file
	err := fs.WalkDir(fsys, ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || !strings.HasSuffix(path, ".sql") {
			return err
		}
		text, err := fs.ReadFile(fsys, path)
		files = append(files, file{path: path, text: string(text)})
		return err
	})
	return files, err
}

// migration is one goose file, forward part only, without its annotations.
type migration struct {
	version int64
	file    file
	// noTransaction is set for a file that goose runs outside a transaction.
	noTransaction bool
}

// These match what cannot run inside a transaction. Without the word or the line, a migration has the same result.
var (
	concurrently = regexp.MustCompile(`(?i)\b(INDEX)\s+CONCURRENTLY\b`)
	commit       = regexp.MustCompile(`(?m)^ *COMMIT;\n`)
)

// migrationFiles returns the migrations in version order.
func (src source) migrationFiles() ([]migration, error) {
	names, err := fs.Glob(src.migrations, "*.sql")
	if err != nil {
		return nil, fmt.Errorf("list migrations: %w", err)
	}
	var out []migration
	for _, name := range names {
		text, err := fs.ReadFile(src.migrations, name)
		if err != nil {
			return nil, fmt.Errorf("read migration: %w", err)
		}
		number, _, _ := strings.Cut(path.Base(name), "_")
		version, err := strconv.ParseInt(number, 10, 64)
		if err != nil || version < 1 {
			return nil, fmt.Errorf("migration %s has no version number", name)
		}
		out = append(out, migration{
			version:       version,
			file:          file{path: name, text: forward(string(text))},
			noTransaction: strings.Contains(string(text), "-- +goose NO TRANSACTION"),
		})
	}
	slices.SortFunc(out, func(a, b migration) int { return int(a.version - b.version) })
	return out, nil
}

// forward strips goose's annotations and everything from the down part on.
func forward(text string) string {
	var b strings.Builder
	plain := false
	for line := range strings.Lines(text) {
		note, ok := strings.CutPrefix(strings.TrimSpace(line), "-- +goose ")
		switch {
		case !ok:
			b.WriteString(line)
		case strings.HasPrefix(note, "Down"):
			return finishForward(b.String(), plain)
		case strings.HasPrefix(note, "NO TRANSACTION"):
			plain = true
		}
	}
	return finishForward(b.String(), plain)
}

func finishForward(text string, noTransaction bool) string {
	if noTransaction {
		text = commit.ReplaceAllString(concurrently.ReplaceAllString(text, "$1"), "")
	}
	return strings.TrimSpace(text) + "\n"
}
