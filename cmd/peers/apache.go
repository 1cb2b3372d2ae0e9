package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// apacheSettings make a single broker that deletes topics promptly, and leave everything else at its default.
const apacheSettings = `process.roles=broker,controller
node.id=0
controller.quorum.voters=0@%[2]s
listeners=PLAINTEXT://%[1]s,CONTROLLER://%[2]s
controller.listener.names=CONTROLLER
offsets.topic.replication.factor=1
log.segment.delete.delay.ms=100
log.dirs=%[3]s
`

// apache is a running Apache Kafka.
type apache struct {
	cmd          *exec.Cmd
	address, dir string
}

// startApache returns before the broker is ready.
func startApache(ctx context.Context) (*apache, error) {
	install := exec.CommandContext(ctx, ".tools/install/kafka")
	install.Stderr = os.Stderr
	installed, err := install.Output()
	if err != nil {
		return nil, fmt.Errorf("install Apache Kafka: %w", err)
	}
	address, err := reserveAddress(ctx)
	if err != nil {
		return nil, err
	}
	controller, err := reserveAddress(ctx)
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "kafka")
	if err != nil {
		return nil, err
	}
	// These are the options of Kafka's own start script.
	java := func(args ...string) *exec.Cmd {
		return exec.CommandContext(ctx, "java", append([]string{"-Xmx1G", "-Xms1G", "-server", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20",
			"-XX:MaxInlineLevel=15", "-cp", filepath.Join(strings.TrimSpace(string(installed)), "lib/*")}, args...)...)
	}
	settings := filepath.Join(dir, "server.properties")
	a := &apache{java("kafka.Kafka", settings), address, dir}
	if err = os.WriteFile(settings, fmt.Appendf(nil, apacheSettings, address, controller, filepath.Join(dir, "data")), 0o600); err == nil {
		if out, failure := java("kafka.tools.StorageTool", "format", "-t", "cmVnZW50LW9yYWNsZS0wMQ", "-c", settings).CombinedOutput(); failure != nil {
			err = fmt.Errorf("format Kafka's storage: %w: %s", failure, out)
		} else {
			err = a.cmd.Start()
		}
	}
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	return a, nil
}

func (a *apache) Close() {
	_ = a.cmd.Process.Kill()
	_ = a.cmd.Wait()
	_ = os.RemoveAll(a.dir)
}

// compileTime returns the CPU time of a JVM's compiler threads, or 0 on a system without /proc.
func compileTime(pid int) (total time.Duration) {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*", pid))
	for _, thread := range threads {
		if name, _ := os.ReadFile(thread + "/comm"); strings.Contains(string(name), "Compiler") {
			var used time.Duration
			stat, _ := os.ReadFile(thread + "/schedstat")
			_, _ = fmt.Sscanf(string(stat), "%d", &used)
			total += used
		}
	}
	return total
}

// reserveAddress returns an address on which nothing listens. Until ctx is done, an open connection keeps the kernel from
// assigning its port to another socket. A server can still bind it with SO_REUSEADDR.
func reserveAddress(ctx context.Context) (string, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	defer listener.Close()
	hold := func(conn net.Conn, err error) error {
		if err == nil {
			context.AfterFunc(ctx, func() { _ = conn.Close() })
		}
		return err
	}
	address := listener.Addr().String()
	if err := hold(net.Dial("tcp", address)); err != nil {
		return "", err
	}
	return address, hold(listener.Accept())
}
