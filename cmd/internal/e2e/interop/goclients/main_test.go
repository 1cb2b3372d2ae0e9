package goclients

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

var broker, dsn = os.Getenv("REGENT_TEST_BROKER"), os.Getenv("REGENT_TEST_BROKER_DSN")

// setup returns a context that ends only if something hangs, and a name for the test's topic and group.
func setup(t *testing.T) (context.Context, string) {
	if broker == "" {
		t.Skip("run make test-kafka-all")
	}
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	t.Cleanup(cancel)
	return ctx, topicOf(t)
}

func topicOf(t *testing.T) string { return fmt.Sprint(t.Name(), "-", os.Getpid()) }

// sql runs statements in which $topic stands for the test's topic, and returns their output.
func sql(t *testing.T, statements string) string {
	t.Helper()
	out, err := exec.Command("psql", dsn, "-XAtqc", strings.ReplaceAll(statements, "$topic", "'"+topicOf(t)+"'")).CombinedOutput()
	require.NoError(t, err, "%s", out)
	return strings.TrimSpace(string(out))
}

func createTopic(t *testing.T, partitions int) {
	sql(t, fmt.Sprintf(`SELECT queen.configure_queue_v1($topic, '{"numberedPartitions": %d}')`, partitions))
}

func await(ctx context.Context, t *testing.T, what string, done func() bool) {
	t.Helper()
	for !done() {
		require.NoError(t, ctx.Err(), "waiting for %s", what)
		time.Sleep(50 * time.Millisecond)
	}
}

// byKey holds the values of each key, in order.
type byKey map[string][]string

func (b byKey) add(key, value []byte) { b[string(key)] = append(b[string(key)], string(value)) }

// testResumption sends records in two rounds. In each, a new member of the group must receive those of its round.
func testResumption(t *testing.T, send func(key, value []byte), flush func(), receive func(count int) byKey) {
	const count = 30
	for round := range 2 {
		want := byKey{}
		for i := range count {
			key, value := fmt.Append(nil, "key-", i%7), fmt.Append(nil, "value-", round*count+i)
			want.add(key, value)
			send(key, value)
		}
		flush()
		require.Equal(t, want, receive(count), "round %d", round)
	}
}
