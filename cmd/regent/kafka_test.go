package main

import (
	"net"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db/dbtest/loopback"
)

func TestOnlyDevGoesOnWithoutItsKafkaPort(t *testing.T) {
	t.Parallel()
	address := loopback.Address(t)
	program := func(args ...string) *exec.Cmd {
		cmd := clitest.Program(t, append(args, "--port", "0")...)
		cmd.Env = append(cmd.Env, "REGENT_KAFKA_PORT="+address[len("127.0.0.1:"):])
		return cmd
	}
	taken, err := net.Listen("tcp", address)
	require.NoError(t, err)
	dir, err := clitest.NewDir()
	require.NoError(t, err)
	defer os.RemoveAll(dir)
	dev := clitest.LaunchCmd(t, program("dev", "--data-dir", dir))
	defer dev.Signal(t, syscall.SIGTERM)
	dev.Dir = dir
	require.Eventually(t, func() bool { return strings.Contains(dev.ErrOut.String(), "continuing without the Kafka listener") },
		time.Minute, time.Millisecond, "%s", dev.ErrOut)
	out, err := program("serve", "--dsn", dev.DSN(t)).CombinedOutput()
	require.Equal(t, term.ExitUser, err.(*exec.ExitError).ExitCode())
	require.Contains(t, string(out), address+" (REGENT_KAFKA_PORT)")

	require.NoError(t, taken.Close())
	server := clitest.LaunchCmd(t, program("serve", "--dsn", dev.DSN(t)))
	client, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.AllowAutoTopicCreation(), kgo.DefaultProduceTopic("t"))
	require.NoError(t, err)
	defer client.Close()
	require.NoError(t, client.ProduceSync(t.Context(), kgo.StringRecord("1")).FirstErr())
	server.Signal(t, syscall.SIGTERM)
	require.Zero(t, server.Code, "an open connection does not hold up the stop")
}
