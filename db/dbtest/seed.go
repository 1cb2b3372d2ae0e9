package dbtest

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"regent.local/regent/db/embedded"
)

// Except in a long run, the tests of all packages start from copies of one cluster, the seed, because initdb and the migrations take
// longer than most packages' tests. They cannot share a running server: roles and open transactions affect all of it.

const (
	seedTemplate = "regent_test_seed_template"
	// seedLifetime keeps the times that the migrations have recorded recent.
	seedLifetime = 15 * time.Minute
)

// seedSources are the files that determine the content of a seed.
var seedSources = []string{"sql/migrations/*", "sql/functions/*/*/*", "db/migrate/*.go", "db/embedded/*.go", "db/dbtest/*.go"}

// copySeed makes data a cluster with the database seedTemplate.
func copySeed(ctx context.Context, data string) error {
	seed, err := seedPath()
	if err != nil {
		return err
	}
	if !exists(seed) {
		if err := makeSeed(ctx, seed); err != nil {
			return err
		}
	}
	return copyTree(ctx, seed, data)
}

func seedPath() (string, error) {
	root, err := os.Getwd()
	for err == nil && !exists(filepath.Join(root, "sql", "embed.go")) {
		if root = filepath.Dir(root); root == filepath.Dir(root) {
			err = errors.New("the working directory is outside the source tree")
		}
	}
	cache, failure := os.UserCacheDir()
	if err = errors.Join(err, failure); err != nil {
		return "", err
	}
	programs, _ := embedded.FindBinaries("") // starting the server reports the error
	sum := sha256.New()
	fmt.Fprintln(sum, time.Now().Truncate(seedLifetime).Unix(), os.Geteuid(), programs)
	for _, pattern := range seedSources {
		names, _ := filepath.Glob(filepath.Join(root, pattern))
		for _, name := range names {
			text, err := os.ReadFile(name)
			if err != nil {
				return "", err
			}
			fmt.Fprintln(sum, name, len(text))
			sum.Write(text)
		}
	}
	return filepath.Join(cache, "regent-development", "test-clusters", fmt.Sprintf("%.8x", sum.Sum(nil))), nil
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// makeSeed also removes the seeds that have expired. Several test binaries may run it at once.
func makeSeed(ctx context.Context, seed string) (err error) {
	all, _ := filepath.Glob(filepath.Join(filepath.Dir(seed), "*"))
	for _, old := range all {
		if info, err := os.Stat(old); err == nil && time.Since(info.ModTime()) > 2*seedLifetime {
			_ = os.RemoveAll(old)
		}
	}
	h := newHarness()
	if err = h.start(ctx); err == nil {
		err = h.makeTemplate(ctx, seedTemplate, plainTemplate).err
	}
	dir := h.dir
	defer func() { _ = os.RemoveAll(dir) }()
	h.dir = "" // so that close leaves the files
	if err = errors.Join(err, h.close(), os.MkdirAll(filepath.Dir(seed), 0o755)); err != nil {
		return err
	}
	unfinished := seed + "-" + randomName()
	defer func() { _ = os.RemoveAll(unfinished) }()
	if err = copyTree(ctx, filepath.Join(dir, "data"), unfinished); err != nil {
		return err
	}
	if err = os.Rename(unfinished, seed); exists(seed) {
		return nil
	}
	return err
}

// copyTree keeps owners and permissions.
func copyTree(ctx context.Context, from, to string) error {
	if out, err := exec.CommandContext(ctx, "cp", "-Rp", from, to).CombinedOutput(); err != nil {
		return fmt.Errorf("cp: %w: %s", err, out)
	}
	return nil
}
