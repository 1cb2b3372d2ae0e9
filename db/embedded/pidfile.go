package embedded

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// pidFile holds the process id (line 1) and state (line 8) of postmaster.pid.
type pidFile struct {
	pid   int
	state string
}

var errPIDFile = errors.New("postmaster.pid is malformed")

func pidPath(pgdata string) string { return filepath.Join(pgdata, "postmaster.pid") }

// readPIDFile fails with fs.ErrNotExist when there is none and with errPIDFile
// when it names no process.
func readPIDFile(pgdata string) (pidFile, error) {
	text, err := os.ReadFile(pidPath(pgdata))
	if err != nil {
		return pidFile{}, err
	}
	lines := strings.Split(string(text), "\n")
	pid, err := strconv.Atoi(strings.TrimSpace(lines[0]))
	if err != nil || pid == 0 {
		return pidFile{}, errPIDFile
	}
	pf := pidFile{pid: max(pid, -pid)} // a single-user backend writes a negative id
	if len(lines) >= 8 {
		pf.state = strings.TrimSpace(lines[7])
	}
	return pf, nil
}

// clearPrevious cleans up after an earlier launcher. It stops a server that is still running, and rewrites a pid file
// that names an unrelated process. If the process is gone, the file is left to postgres, which also checks for
// surviving backends.
func (l *launcher) clearPrevious(ctx context.Context) error {
	pf, err := l.previous(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if errors.Is(err, errPIDFile) {
		l.opts.Log.Warn("empty postmaster.pid removed", "dir", l.pgdata)
		return os.Remove(pidPath(l.pgdata))
	}
	if err != nil {
		return fmt.Errorf("read postmaster.pid: %w", err)
	}
	if isPostmasterOf(pf.pid, l.pgdata) {
		if err := l.stopOrphan(ctx, pf.pid); err != nil {
			return err
		}
	}
	return l.rewriteStalePIDFile(pf.pid)
}

// previous reads postmaster.pid, twice when a server may be writing it.
func (l *launcher) previous(ctx context.Context) (pidFile, error) {
	pf, err := readPIDFile(l.pgdata)
	for tries := 0; errors.Is(err, errPIDFile) && tries < 50 && ctx.Err() == nil; tries++ {
		time.Sleep(pollEvery)
		pf, err = readPIDFile(l.pgdata)
	}
	return pf, err
}

// stopOrphan stops the server whose launcher died before it.
func (l *launcher) stopOrphan(ctx context.Context, pid int) error {
	l.opts.Log.Warn("stopping the server of a launcher that died", "pid", pid, "dir", l.pgdata)
	gone := func() bool { return !isPostmasterOf(pid, l.pgdata) }
	for _, step := range []struct {
		sig   syscall.Signal
		grace time.Duration
	}{{syscall.SIGINT, orphanGrace}, {syscall.SIGQUIT, quitGrace}} {
		if err := syscall.Kill(pid, step.sig); err != nil && !errors.Is(err, syscall.ESRCH) {
			return fmt.Errorf("stop the orphan server %d: %w", pid, err)
		}
		if err := poll(ctx, step.grace, gone); !errors.Is(err, errPollTimeout) {
			return err
		}
	}
	return fmt.Errorf("the orphan server %d does not stop", pid)
}

// rewriteStalePIDFile rewrites a postmaster.pid that names a reused process id or a zombie, which postgres would
// mistake for a running server. postgres ignores its parent's id, so that is written instead. The lines needed to find
// surviving backends are kept.
func (l *launcher) rewriteStalePIDFile(pid int) error {
	text, err := os.ReadFile(pidPath(l.pgdata))
	if errors.Is(err, fs.ErrNotExist) || err == nil && !exists(pid) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read postmaster.pid: %w", err)
	}
	l.opts.Log.Warn("stale postmaster.pid", "pid", pid, "dir", l.pgdata)
	_, rest, _ := strings.Cut(string(text), "\n")
	f, err := os.OpenFile(pidPath(l.pgdata), os.O_WRONLY|os.O_TRUNC|syscall.O_NOFOLLOW, 0)
	if err != nil {
		return fmt.Errorf("rewrite postmaster.pid: %w", err)
	}
	_, err = f.WriteString(strconv.Itoa(os.Getpid()) + "\n" + rest)
	if err := errors.Join(err, f.Close()); err != nil {
		return fmt.Errorf("rewrite postmaster.pid: %w", err)
	}
	return nil
}

// exists also counts zombies and other users' processes.
func exists(pid int) bool {
	err := syscall.Kill(pid, 0)
	return err == nil || errors.Is(err, syscall.EPERM)
}

var errPollTimeout = errors.New("timed out")

// poll waits until ok, at most for the given time (errPollTimeout) or until ctx
// ends (its error).
func poll(ctx context.Context, most time.Duration, ok func() bool) error {
	tick := time.NewTicker(pollEvery)
	defer tick.Stop()
	for deadline := time.Now().Add(most); !ok(); {
		if time.Now().After(deadline) {
			return errPollTimeout
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
		}
	}
	return nil
}
