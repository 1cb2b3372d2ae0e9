package deploy

import (
	"bytes"
	"encoding/json"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// image is the archive as umoci, an independent implementation of the OCI specification, unpacks it.
type image struct {
	root     string
	argv     []string
	env      map[string]string
	uid, gid uint32
}

func unpack(t *testing.T, dir string) image {
	t.Helper()
	layout, bundle := t.TempDir(), filepath.Join(dir, "bundle")
	tool(t, nil, "tar", "-xmf", imageArchive, "-C", layout)
	tag := strings.TrimSpace(tool(t, nil, "umoci", "ls", "--layout", layout))
	tool(t, nil, "umoci", "--log", "error", "unpack", "--image", layout+":"+tag, bundle)
	var config struct {
		Process struct {
			Args, Env []string
			User      struct{ UID, GID uint32 }
		}
	}
	require.NoError(t, json.Unmarshal(read(t, filepath.Join(bundle, "config.json")), &config))
	p := config.Process
	i := image{root: filepath.Join(bundle, "rootfs"), argv: p.Args, env: map[string]string{}, uid: p.User.UID, gid: p.User.GID}
	for _, pair := range p.Env {
		name, value, _ := strings.Cut(pair, "=")
		i.env[name] = value
	}
	return i
}

// addFile adds a file to every container.
func (i image) addFile(t *testing.T, path, text string) {
	t.Helper()
	require.NoError(t, os.WriteFile(i.root+path, []byte(text), 0o644))
}

// container is a read-only copy of the image's files, with the settings for its processes.
type container struct {
	image
	t *testing.T
}

// newContainer returns a container with the image's settings, except that env is added and args replace its command.
func (m *machine) newContainer(env map[string]string, args ...string) *container {
	m.t.Helper()
	c := &container{image: m.image, t: m.t}
	c.root, c.env = m.t.TempDir(), maps.Clone(c.env)
	maps.Copy(c.env, env)
	if len(args) > 0 {
		c.argv = append([]string{c.argv[0]}, args...)
	}
	bind(m.t, m.image.root, c.root)
	require.NoError(m.t, syscall.Mount("", c.root, "", syscall.MS_BIND|syscall.MS_REMOUNT|syscall.MS_RDONLY, ""))
	return c
}

func bind(t *testing.T, source, target string) {
	t.Helper()
	require.NoError(t, syscall.Mount(source, target, "", syscall.MS_BIND, ""), "mount on %s", target)
	t.Cleanup(func() { require.NoError(t, syscall.Unmount(target, syscall.MNT_DETACH)) })
}

// newVolume returns an empty directory.
func newVolume(t *testing.T, uid, gid, mode uint32) string {
	t.Helper()
	dir := t.TempDir()
	require.NoError(t, os.Chown(dir, int(uid), int(gid)))
	require.NoError(t, syscall.Chmod(dir, mode&0o7777))
	return dir
}

func (c *container) mount(volume, path string) {
	c.t.Helper()
	bind(c.t, volume, c.root+path)
}

func (c *container) command(argv ...string) *exec.Cmd {
	c.t.Helper()
	require.NotZero(c.t, c.uid, "the program must not run as root")
	cmd := &exec.Cmd{Path: argv[0], Args: argv, Dir: "/", SysProcAttr: &syscall.SysProcAttr{
		Chroot: c.root, Credential: &syscall.Credential{Uid: c.uid, Gid: c.gid}, Pdeathsig: syscall.SIGKILL}}
	if !filepath.IsAbs(cmd.Path) {
		cmd.Path = filepath.Join(c.env["PATH"], cmd.Path)
	}
	cmd.Env = []string{}
	for name, value := range c.env {
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	return cmd
}

// regent runs a command inside the container, as "docker exec" does, and returns its output.
func (c *container) regent(input string, args ...string) string {
	c.t.Helper()
	cmd := c.command(slices.Concat([]string{"regent"}, args)...)
	var errors bytes.Buffer
	cmd.Stdin, cmd.Stderr = strings.NewReader(input), &errors
	out, err := cmd.Output()
	require.NoError(c.t, err, "regent %s\n%s", strings.Join(args, " "), &errors)
	return string(out)
}

// process is a running server. Its log goes to the test's output if the test fails.
type process struct {
	t      *testing.T
	cmd    *exec.Cmd
	exited chan struct{}
}

func startProcess(t *testing.T, cmd *exec.Cmd) *process {
	t.Helper()
	var log bytes.Buffer
	cmd.Stdout, cmd.Stderr = &log, &log
	require.NoError(t, cmd.Start())
	p := &process{t: t, cmd: cmd, exited: make(chan struct{})}
	go func() {
		_ = cmd.Wait()
		close(p.exited)
	}()
	t.Cleanup(func() {
		p.stop(syscall.SIGKILL)
		if t.Failed() {
			t.Logf("%s:\n%s", strings.Join(cmd.Args, " "), &log)
		}
	})
	return p
}

func (c *container) start() *process { return startProcess(c.t, c.command(c.argv...)) }

// stop sends a signal and returns the exit code.
func (p *process) stop(signal syscall.Signal) int {
	_ = p.cmd.Process.Signal(signal)
	<-p.exited
	return p.cmd.ProcessState.ExitCode()
}

// await waits for a condition, which the process must live to meet.
func (p *process) await(what string, condition func() bool) {
	p.t.Helper()
	for deadline := time.After(3 * time.Minute); !condition(); {
		select {
		case <-p.exited:
			p.t.Fatalf("%s exited while the test waited for %s", p.cmd.Args[0], what)
		case <-deadline:
			p.t.Fatalf("gave up waiting for %s", what)
		case <-time.After(50 * time.Millisecond):
		}
	}
}
