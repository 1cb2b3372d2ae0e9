package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"regent.local/regent/cmd/benchkit"
)

const queue, consumerGroup, defaultPartition = "bench", "workers", "Default"

// regentBinary returns the program that was built from a source tree.
func regentBinary(tree string) string { return filepath.Join(tree, "bin/regent") }

func migrate(ctx context.Context, tree, dsn string) error {
	if out, err := exec.CommandContext(ctx, regentBinary(tree), "migrate", "up", "--dsn", dsn).CombinedOutput(); err != nil {
		return fmt.Errorf("migrate: %w: %s", err, out)
	}
	return nil
}

// server is a running "regent serve" of any version.
type server struct {
	cmd *exec.Cmd
	url string
}

func startServer(tree, dsn string, settings ...string) (*server, error) {
	s := &server{cmd: exec.Command(regentBinary(tree), "serve", "--dsn", dsn, "--port", "0")}
	s.cmd.Stderr, s.cmd.Env = os.Stderr, slices.Concat(os.Environ(), []string{"LOG_LEVEL=error", "QUEEN_STMT_TIMEOUT_MS=300000"}, settings)
	out, err := s.cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := s.cmd.Start(); err != nil {
		return nil, err
	}
	if s.url, err = benchkit.ReadAddress(out); err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

func (s *server) Close() {
	_ = s.cmd.Process.Signal(os.Interrupt)
	_ = s.cmd.Wait()
}

// payloads returns the first n payloads of a run.
func payloads(o benchkit.Options, n int) []string {
	p := make([]string, n)
	benchkit.NewGenerator(o.Payload).Fill(p)
	return p
}

// queueContents describes a queue that has been in use: the group has consumed one message of each partition.
type queueContents struct {
	tree       string
	partitions int // 0 in an unordered queue means that messages name none
	unordered  bool
	task       bool // an unordered queue has the defaults of a task, and is consumed in queue mode
	backlog    int  // messages that the group has not consumed, spread evenly
	// randomIDs gives the messages ids like those of pushWithRandomIDs, not the time-ordered ones of the clients.
	randomIDs bool
}

// spreads reports whether the queue chooses the partitions of the messages.
func (q queueContents) spreads() bool { return q.partitions == 0 && q.unordered }

// consumed is the number of messages that the group has received.
func (q queueContents) consumed() int {
	if q.spreads() {
		return 1000
	}
	return q.partitions
}

// completeFirst consumes the first message of up to 1,000 partitions, and returns their number.
const completeFirst = `WITH popped AS (SELECT lease_id FROM queen.pop_v1($1, 1000, $2, p_max_partitions => 1000))
	SELECT count(*) FROM popped
	WHERE (SELECT bool_and(success) FROM (SELECT DISTINCT lease_id FROM popped) l, queen.ack_lease_v1(l.lease_id, $2))`

func (q queueContents) fixture(o benchkit.Options) *benchkit.Fixture {
	return &benchkit.Fixture{Key: fmt.Sprint(q, o.Payload), Fill: func(ctx context.Context, dsn string) error {
		if err := migrate(ctx, q.tree, dsn); err != nil {
			return err
		}
		conn, err := pgx.Connect(ctx, dsn)
		if err != nil {
			return err
		}
		err = q.fill(ctx, conn, o)
		if err = errors.Join(err, conn.Close(ctx)); err != nil {
			return err
		}
		// A server runs its rare maintenance tasks when it first sees a database. They should not fall into each run.
		s, err := startServer(q.tree, dsn)
		if err == nil {
			time.Sleep(time.Second)
			s.Close()
		}
		return err
	}}
}

func (q queueContents) fill(ctx context.Context, conn *pgx.Conn, o benchkit.Options) error {
	if _, err := conn.Exec(ctx, `SET synchronous_commit = off`); err != nil {
		return err
	}
	if err := q.configure(ctx, conn); err != nil {
		return err
	}
	if err := q.fillConsumed(ctx, conn, o); err != nil {
		return err
	}
	if q.spreads() {
		return q.pushSingly(ctx, conn, q.backlog, payloads(o, 100))
	}
	// A batch of 100 goes to one partition unless there are more partitions than that.
	if q.partitions > 100 {
		return q.push(ctx, conn, q.backlog, 1, payloads(o, 1000))
	}
	return q.push(ctx, conn, q.backlog, 100, payloads(o, 100))
}

func (q queueContents) configure(ctx context.Context, conn *pgx.Conn) error {
	if q.task {
		_, err := conn.Exec(ctx, `SELECT queen.ensure_job_queue_v1($1)`, queue)
		return err
	}
	if !q.unordered {
		return nil
	}
	_, err := conn.Exec(ctx, `SELECT queen.configure_queue_v1($1, '{"ordered": false}')`, queue)
	return err
}

// fillConsumed pushes the messages that the group has received, and delivers them.
func (q queueContents) fillConsumed(ctx context.Context, conn *pgx.Conn, o benchkit.Options) error {
	if err := q.push(ctx, conn, q.consumed(), 1, payloads(o, 1000)); err != nil {
		return err
	}
	group := new(consumerGroup)
	if q.task {
		group = nil
	}
	for left := q.consumed(); left > 0; {
		var completed int
		if err := conn.QueryRow(ctx, completeFirst, queue, group).Scan(&completed); err != nil {
			return err
		}
		if completed == 0 {
			return fmt.Errorf("%d of the first messages were not delivered", left)
		}
		left -= completed
	}
	return nil
}

func (q queueContents) partitionName(n int) string {
	if q.spreads() {
		return defaultPartition
	}
	return strconv.Itoa(n % q.partitions)
}

func (q queueContents) newID() string {
	if q.randomIDs {
		return uuid.NewString()
	}
	return uuid.Must(uuid.NewV7()).String()
}

// pushSingly stores n messages without a partition. Each has a segment of its own, as jobs have that an application
// pushes one at a time.
func (q queueContents) pushSingly(ctx context.Context, conn *pgx.Conn, n int, batch []string) error {
	for left := n; left > 0; left -= len(batch) {
		var pushes pgx.Batch
		for _, payload := range batch[:min(left, len(batch))] {
			pushes.Queue(`SELECT FROM queen.push_v1($1, $2, p_transaction_id => $3)`, queue, payload, q.newID())
		}
		if err := conn.SendBatch(ctx, &pushes).Close(); err != nil {
			return err
		}
	}
	return nil
}

// push stores n messages, and moves to the next partition after every stride messages.
func (q queueContents) push(ctx context.Context, conn *pgx.Conn, n, stride int, batch []string) error {
	for first := 0; first < n; first += len(batch) {
		var partitions, ids []string
		for i := first; i < min(first+len(batch), n); i++ {
			partitions, ids = append(partitions, q.partitionName(i/stride)), append(ids, q.newID())
		}
		if _, err := conn.Exec(ctx, `SELECT FROM queen.push_many_v1($1, $2, $3, $4)`, queue, batch[:len(ids)], partitions, ids); err != nil {
			return err
		}
	}
	return nil
}
