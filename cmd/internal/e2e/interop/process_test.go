package interop

import (
	"bytes"
	"context"
	"io"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
)

// run returns the output of a program that must succeed.
func run(t *testing.T, input string, env []string, command ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	var errOut bytes.Buffer
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Env, cmd.Stdin, cmd.Stderr = append(clitest.Program(t).Env, env...), strings.NewReader(input), &errOut
	out, err := cmd.Output()
	require.NoError(t, err, "%v\n%.2000s\n%.3000s", command, out, &errOut)
	return string(out)
}

// java returns the command line for a class, with options that shorten the start. It logs warnings to its standard error.
func java(classes string, args ...string) []string {
	return append([]string{"java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx512m",
		"-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp", peers + "/lib/*:" + classes}, args...)
}

// compile returns the command line for a Java program in testdata.
func compile(t *testing.T, class string) []string {
	classes := t.TempDir()
	run(t, "", nil, "javac", "-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", "-proc:none", "-cp", peers+"/lib/*", "-d", classes, "testdata/"+class+".java")
	return java(classes, class)
}

// process is a program that runs until it is killed, or until its test ends.
type process struct {
	t           *testing.T
	cmd         *exec.Cmd
	in          io.Writer
	out, errOut clitest.SyncBuffer
	exited      chan struct{}
}

func start(t *testing.T, env []string, command ...string) *process {
	p := &process{t: t, cmd: exec.Command(command[0], command[1:]...), exited: make(chan struct{})}
	p.cmd.Env, p.cmd.Stdout, p.cmd.Stderr = append(clitest.Program(t).Env, env...), &p.out, &p.errOut
	var err error
	p.in, err = p.cmd.StdinPipe()
	require.NoError(t, err)
	require.NoError(t, p.cmd.Start())
	go func() {
		_ = p.cmd.Wait()
		close(p.exited)
	}()
	t.Cleanup(func() {
		if p.kill(); t.Failed() {
			t.Logf("the output of %s:\n%s\n%s", command[0], tail(p.out.String()), tail(p.errOut.String()))
		}
	})
	return p
}

func tail(log string) string { return log[max(0, len(log)-4000):] }

func (p *process) kill() {
	_ = p.cmd.Process.Kill()
	<-p.exited
}

// await fails at once if the program ends.
func (p *process) await(what string, done func() bool) {
	p.t.Helper()
	await(p.t, what, func() bool {
		select {
		case <-p.exited:
			p.t.Fatalf("the program has ended while waiting for %s", what)
		default:
		}
		return done()
	})
}

// ask sends the program a line, and returns the line with which it answers.
func (p *process) ask(line string) string {
	p.t.Helper()
	before := len(p.out.String())
	_, err := io.WriteString(p.in, line+"\n")
	require.NoError(p.t, err)
	p.await("the answer to "+line, func() bool { return strings.HasSuffix(p.out.String()[before:], "\n") })
	return strings.TrimSpace(p.out.String()[before:])
}

func await(t *testing.T, what string, done func() bool) {
	t.Helper()
	pause := 5 * time.Millisecond
	for deadline := time.Now().Add(patience); !done(); pause = min(pause*5/4, 250*time.Millisecond) {
		require.True(t, time.Now().Before(deadline), "waiting for %s", what)
		time.Sleep(pause)
	}
}
