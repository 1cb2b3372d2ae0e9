package cluster

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/require"
)

// process is a program that can be started repeatedly. A failed test keeps its log.
type process struct {
	t   *testing.T
	Dir string
	as  *syscall.Credential
	cmd *exec.Cmd // nil while it is stopped
}

func newProcess(t *testing.T, name string) *process {
	dir, err := os.MkdirTemp("", "regent-cluster-"+name+"-")
	require.NoError(t, err)
	p := &process{t: t, Dir: dir}
	t.Cleanup(func() {
		p.stop(syscall.SIGKILL)
		log, _ := os.ReadFile(dir + "/log")
		keepIfFailed(t, name, log)
		os.RemoveAll(dir)
	})
	return p
}

// keepIfFailed saves a log of a failed test in a directory that later runs leave alone.
func keepIfFailed(t *testing.T, name string, log []byte) {
	if !t.Failed() {
		return
	}
	path, err := filepath.Abs(fmt.Sprintf("%s/.cache/cluster/%s-%d/%s.log", root, t.Name(), os.Getpid(), name))
	require.NoError(t, err)
	require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
	require.NoError(t, os.WriteFile(path, log, 0o644))
	t.Logf("%s ends with:\n%s", path, log[max(0, len(log)-2000):])
}

// dropRoot makes the process run as postgres if the test runs as root.
func (p *process) dropRoot() {
	if os.Geteuid() != 0 {
		return
	}
	account, err := user.Lookup("postgres")
	require.NoError(p.t, err)
	uid, _ := strconv.Atoi(account.Uid)
	gid, _ := strconv.Atoi(account.Gid)
	require.NoError(p.t, os.Chown(p.Dir, uid, gid))
	p.as = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
}

// launch starts the program without the test's environment.
func (p *process) launch(env []string, program string, args ...string) {
	p.launchCmd(exec.Command(program, args...), env)
}

// launchWithPipes returns the program's input and output.
func (p *process) launchWithPipes(program string, args ...string) (io.Writer, io.Reader) {
	cmd := exec.Command(program, args...)
	in, err := cmd.StdinPipe()
	require.NoError(p.t, err)
	out, err := cmd.StdoutPipe()
	require.NoError(p.t, err)
	p.launchCmd(cmd, nil)
	return in, out
}

func (p *process) launchCmd(cmd *exec.Cmd, env []string) {
	log, err := os.OpenFile(p.Dir+"/log", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	require.NoError(p.t, err)
	defer log.Close()
	cmd.Dir, cmd.Stdout, cmd.Stderr = p.Dir, cmp.Or[io.Writer](cmd.Stdout, log), log
	cmd.Env = append([]string{"PATH=/usr/bin:/bin", "HOME=" + p.Dir}, env...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: p.as, Pdeathsig: syscall.SIGTERM}
	require.NoError(p.t, cmd.Start())
	p.cmd = cmd
}

func (p *process) stop(signal syscall.Signal) {
	if cmd := p.cmd; cmd != nil {
		defer time.AfterFunc(waitLimit, func() { _ = cmd.Process.Kill() }).Stop()
		_ = cmd.Process.Signal(signal)
		_ = cmd.Wait()
		p.cmd = nil
	}
}

// node is a Patroni process and its PostgreSQL. The exported fields fill in its configuration.
type node struct {
	*process
	Name, API, Address, Etcd, BinDir, Password string
	admin                                      *pgxpool.Pool
}

func (n *node) start() { n.launch(nil, "patroni", n.Dir+"/patroni.yaml") }

// signal sends a signal to Patroni, to the postmaster of the node's data directory and to its children.
func (n *node) signal(signal syscall.Signal) {
	if n.cmd == nil {
		return
	}
	_ = n.cmd.Process.Signal(signal)
	text, _ := os.ReadFile(n.Dir + "/data/postmaster.pid")
	first, _, _ := strings.Cut(string(text), "\n")
	postmaster, _ := strconv.Atoi(first)
	if line, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", postmaster)); !strings.Contains(string(line), n.Dir) {
		return
	}
	_ = syscall.Kill(postmaster, syscall.SIGSTOP) // so that it starts no further child
	for _, pid := range append(children(postmaster), postmaster) {
		_ = syscall.Kill(pid, signal)
	}
}

func children(parent int) (pids []int) {
	files, _ := filepath.Glob("/proc/[0-9]*/status")
	for _, file := range files {
		if status, _ := os.ReadFile(file); strings.Contains(string(status), fmt.Sprintf("\nPPid:\t%d\n", parent)) {
			pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(file)))
			pids = append(pids, pid)
		}
	}
	return pids
}

// kill ends the whole node at once, as a power failure does.
func (n *node) kill() {
	n.signal(syscall.SIGKILL)
	n.stop(syscall.SIGKILL)
	os.Remove(n.Dir + "/data/postmaster.pid") // an unreaped postmaster would block the next start
}

// holds reports whether the node responds and an SQL condition is true there.
func (n *node) holds(condition string, args ...any) (yes bool) {
	return n.scan(&yes, "SELECT "+condition, args...) && yes
}

func (n *node) scan(into any, query string, args ...any) bool {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	return n.admin.QueryRow(ctx, query, args...).Scan(into) == nil
}
