package pgbin

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// Each private copy has a directory with a random name in the cache. When it has been verified, a symbolic link that is
// named after its major version publishes it. It cannot be renamed instead, because its files contain their own path.
const copyPrefix = "copy-"

// source is a way to get PostgreSQL without root.
type source struct {
	name string
	// fetch creates prefix, with the programs in prefix/bin. It can keep temporary files in the directory scratch.
	fetch func(ctx context.Context, prefix, scratch string, major int) error
}

func cacheDir() (string, error) {
	dir, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	return filepath.Abs(filepath.Join(dir, "regent", "postgresql"))
}

// findPrivate returns the programs of the newest suitable private copy, or "".
func findPrivate(ctx context.Context, major int) string {
	cache, err := cacheDir()
	if err != nil {
		return ""
	}
	entries, _ := os.ReadDir(cache)
	for _, entry := range slices.Backward(entries) {
		dir := filepath.Join(cache, entry.Name(), "bin")
		// An upgrade of the system can remove a library that only initdb needs.
		if entry.Type() == os.ModeSymlink && suits(ctx, dir, major) && try(ctx, dir, "initdb", "--version") == nil {
			return dir
		}
	}
	return ""
}

// installPrivate installs a private copy from the first source that works, and returns the directory of its programs.
func (in installer) installPrivate(ctx context.Context, sources []source, major int) (string, error) {
	cache, err := cacheDir()
	if err == nil {
		err = os.MkdirAll(cache, 0o755)
	}
	if err != nil {
		return "", fmt.Errorf("create the cache directory: %w", err)
	}
	lock, err := os.OpenFile(filepath.Join(cache, "lock"), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return "", err
	}
	defer func() { _ = lock.Close() }()
	if err := in.awaitLock(ctx, lock); err != nil {
		return "", fmt.Errorf("lock %q: %w", lock.Name(), err)
	}
	if dir := findPrivate(ctx, major); dir != "" {
		return dir, nil
	}
	defer removeUnpublished(cache)
	for _, s := range sources {
		removeUnpublished(cache)
		in.logf("installing a private copy of PostgreSQL from %s in %s", s.name, cache)
		dir, err := s.install(ctx, cache, major)
		if err == nil {
			in.logf("PostgreSQL's programs, including psql, are in %s", dir)
			return dir, nil
		}
		if ctx.Err() != nil {
			return "", ctx.Err()
		}
		in.logf("%v", err)
	}
	return "", errors.New("no source provided a working copy")
}

// awaitLock polls, because a context cannot interrupt flock.
func (in installer) awaitLock(ctx context.Context, lock *os.File) error {
	for first := true; ; first = false {
		if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); !errors.Is(err, syscall.EWOULDBLOCK) {
			return err
		}
		if first {
			in.logf("waiting for another process that is installing PostgreSQL")
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// removeUnpublished removes temporary files, and the copies that have failed, were interrupted or have been replaced.
func removeUnpublished(cache string) {
	entries, _ := os.ReadDir(cache)
	published := map[string]bool{}
	for _, entry := range entries {
		if target, err := os.Readlink(filepath.Join(cache, entry.Name())); err == nil {
			published[filepath.Base(target)] = true
		}
	}
	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), copyPrefix) && !published[entry.Name()] {
			_ = os.RemoveAll(filepath.Join(cache, entry.Name()))
		}
	}
}

// install fetches, verifies and publishes a copy.
func (s source) install(ctx context.Context, cache string, major int) (string, error) {
	scratch, err := os.MkdirTemp(cache, copyPrefix+"*.tmp")
	if err != nil {
		return "", err
	}
	prefix := strings.TrimSuffix(scratch, ".tmp")
	if err := s.fetch(ctx, prefix, scratch, major); err != nil {
		return "", err
	}
	bin := filepath.Join(prefix, "bin")
	if major, err = Major(ctx, bin); err != nil {
		return "", err
	}
	if err := verify(ctx, bin, filepath.Join(scratch, "data")); err != nil {
		return "", err
	}
	// The link is absolute, so that the copy is installed again if the cache has been moved.
	link := filepath.Join(cache, strconv.Itoa(major))
	_ = os.Remove(link)
	return filepath.Join(link, "bin"), os.Symlink(prefix, link)
}

// verify checks that the programs find their libraries, their shared files and the time zones, which schedules need.
func verify(ctx context.Context, bin, data string) error {
	for _, line := range [][]string{
		{"psql", "--version"},
		{"initdb", "-D", data, "--username=postgres", "--encoding=UTF8", "--locale=C", "--auth=trust", "--no-sync"},
		{"postgres", "-D", data, "-c", "timezone=Europe/Paris", "-C", "timezone"},
	} {
		if err := try(ctx, bin, line[0], line[1:]...); err != nil {
			return err
		}
	}
	return nil
}

func try(ctx context.Context, bin, program string, args ...string) error {
	_, err := output(ctx, "/", filepath.Join(bin, program), args...)
	return err
}

// output runs a program in dir, with messages in English. An error includes the program's standard error.
func output(ctx context.Context, dir, program string, args ...string) (string, error) {
	var stderr strings.Builder
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir, cmd.Stderr, cmd.WaitDelay = dir, &stderr, 5*time.Second
	cmd.Env = append(cmd.Environ(), "LC_ALL=C")
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w: %s", filepath.Base(program), err, strings.TrimSpace(stderr.String()))
	}
	return string(out), nil
}
