package pgbin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// condaMajor is the version to take from conda-forge, unless a data directory needs another.
const condaMajor = 17

// sources lists the ways in which this host can get a private copy. Root has none, because the server then runs as
// another user, who cannot read root's cache.
func (in installer) sources() (sources []source) {
	if !in.root && in.debian {
		sources = append(sources, source{"apt", fetchDebian})
	}
	if !in.root && in.has("micromamba") {
		sources = append(sources, source{"conda-forge", fetchConda})
	}
	return sources
}

func fetchConda(ctx context.Context, prefix, scratch string, major int) error {
	_, err := output(ctx, scratch, "micromamba", "create", "--quiet", "--yes", "--always-copy",
		"--root-prefix", filepath.Join(scratch, "mamba"), "--prefix", prefix,
		"--override-channels", "--channel", "conda-forge", fmt.Sprint("postgresql=", cmp.Or(major, condaMajor)))
	return err
}

// aptConfig gives apt its own package lists, because those of the system may be missing or stale, and only root can
// update them. The hooks of an update also need root. The other settings save time.
const aptConfig = `Dir::State::Lists "%[1]s/lists";
Dir::Cache "%[1]s";
Dir::Cache::pkgcache "pkgcache.bin";
Acquire::Languages "none";
Acquire::GzipIndexes "false";
#clear Acquire::IndexTargets::deb::DEP-11;
#clear APT::Update::Pre-Invoke;
#clear APT::Update::Post-Invoke;
#clear APT::Update::Post-Invoke-Success;
`

var (
	defaultServer  = regexp.MustCompile(`Depends: postgresql-(\d+)`)
	missingLibrary = regexp.MustCompile(`(?m)^Inst (lib\S+)`)
	// Only JIT compilation and Debian's own scripts need these, and the C library must match the system's loader.
	unwantedLibrary = regexp.MustCompile(`^lib(llvm|z3|c6|c-)|perl|-dev$`)
)

// fetchDebian unpacks the packages of the server, the client and the libraries that the system lacks.
func fetchDebian(ctx context.Context, prefix, scratch string, major int) error {
	major, err := downloadPackages(ctx, scratch, major)
	if err != nil {
		return err
	}
	packages, _ := fs.Glob(os.DirFS(scratch), "*.deb")
	for _, name := range packages {
		if _, err := output(ctx, scratch, "dpkg", "-x", name, prefix); err != nil {
			return err
		}
	}
	home := filepath.Join(prefix, "usr/lib/postgresql", strconv.Itoa(major))
	// Without this module the server does not use JIT. With it but without LLVM, expensive queries would fail.
	if err := os.RemoveAll(filepath.Join(home, "lib/llvmjit.so")); err != nil {
		return err
	}
	return exposePrograms(prefix, filepath.Join(home, "bin"))
}

// downloadPackages puts the packages into dir, and returns their major version.
func downloadPackages(ctx context.Context, dir string, major int) (int, error) {
	err := errors.Join(os.MkdirAll(filepath.Join(dir, "lists/partial"), 0o755),
		os.WriteFile(filepath.Join(dir, "apt.conf"), fmt.Appendf(nil, aptConfig, dir), 0o644))
	if err != nil {
		return 0, err
	}
	apt := func(program string, args ...string) (string, error) {
		return output(ctx, dir, program, append([]string{"-c", "apt.conf"}, args...)...)
	}
	// One unreachable repository fails the update, which matters only if the others do not have PostgreSQL.
	_, updateErr := apt("apt-get", "-o", "APT::Update::Error-Mode=any", "update")
	if major == 0 {
		depends, err := apt("apt-cache", "depends", "postgresql")
		m := defaultServer.FindStringSubmatch(depends)
		if m == nil {
			return 0, cmp.Or(updateErr, err, errors.New("no repository has the package postgresql"))
		}
		major, _ = strconv.Atoi(m[1])
	}
	if major < minMajor {
		return 0, fmt.Errorf("the package postgresql has version %d, Regent needs %d or newer", major, minMajor)
	}
	packages := []string{fmt.Sprint("postgresql-", major), fmt.Sprint("postgresql-client-", major)}
	plan, err := apt("apt-get", append([]string{"install", "--simulate", "--no-install-recommends"}, packages...)...)
	if err != nil {
		return 0, errors.Join(err, updateErr)
	}
	for _, m := range missingLibrary.FindAllStringSubmatch(plan, -1) {
		if !unwantedLibrary.MatchString(m[1]) {
			packages = append(packages, m[1])
		}
	}
	if _, err := apt("apt-get", append([]string{"download"}, packages...)...); err != nil {
		return 0, errors.Join(err, updateErr)
	}
	return major, nil
}

// exposePrograms creates prefix/bin. The programs must stay in bin, because they find their files relative to it. If
// libraries were unpacked too, each program gets a script that tells the loader where these are.
func exposePrograms(prefix, bin string) error {
	var libraries []string
	for _, pattern := range []string{"lib/*-linux-*", "usr/lib/*-linux-*"} {
		dirs, _ := fs.Glob(os.DirFS(prefix), pattern)
		for _, dir := range dirs {
			libraries = append(libraries, filepath.Join(prefix, dir))
		}
	}
	exposed := filepath.Join(prefix, "bin")
	if len(libraries) == 0 {
		return os.Symlink(bin, exposed)
	}
	programs, err := os.ReadDir(bin)
	if err := errors.Join(err, os.MkdirAll(exposed, 0o755)); err != nil {
		return err
	}
	for _, program := range programs {
		script := fmt.Sprintf("#!/bin/sh\nexport LD_LIBRARY_PATH=%s\"${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}\"\nexec %s \"$@\"\n",
			shellQuote(strings.Join(libraries, ":")), shellQuote(filepath.Join(bin, program.Name())))
		if err := os.WriteFile(filepath.Join(exposed, program.Name()), []byte(script), 0o755); err != nil {
			return err
		}
	}
	return nil
}

func shellQuote(s string) string { return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'" }
