package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/daemon"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db/connect"
)

const (
	tailRetryFor = time.Minute
	tailPage     = 1000
)

type tailFlags struct {
	target             target.Flags
	format             term.Format
	partition, dataDir string
	from               string
	last               int
	follow             bool
}

func newTailCmd() *cobra.Command {
	var f tailFlags
	cmd := &cobra.Command{
		Use:   "tail QUEUE",
		Short: "Print messages without consuming them",
		Long: `Tail prints messages without leasing them or moving a cursor. Each partition is
printed in order. In a pipe, each message is one line. Payloads are unchanged,
except that line breaks between JSON tokens become spaces.

It connects to the database given by --dsn, DATABASE_URL, the context or the
--data-dir of "regent dev", in that order. Encrypted payloads are shown as
stored.`,
		Example: `  regent tail orders -f
  regent tail orders --partition eu --from '15m ago'`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return runTail(cmd, &f, args[0]) },
	}
	fl := cmd.Flags()
	f.format.AddLineFlag(cmd)
	f.target.RetryFor = term.DurationFlag(tailRetryFor)
	fl.StringVar(&f.target.DSN, "dsn", "", "PostgreSQL connection string (default: DATABASE_URL, else the context, else that of --data-dir)")
	fl.Var(&f.target.RetryFor, "retry-for", "how long to retry while the database is unavailable")
	fl.StringVar(&f.dataDir, "data-dir", daemon.DefaultDataDir, `data directory of "regent dev"`)
	fl.StringVar(&f.partition, "partition", "", "read this partition only (default: all)")
	fl.BoolVarP(&f.follow, "follow", "f", false, "keep printing new messages")
	fl.IntVarP(&f.last, "lines", "n", 10, "number of recent messages to print")
	fl.StringVar(&f.from, "from", "", `where to start: earliest, latest, or a time such as 2026-12-01 (UTC), RFC 3339 or "15m ago"`)
	target.ContextFlag(cmd)
	cmd.MarkFlagsMutuallyExclusive("dsn", "context", "data-dir")
	cmd.MarkFlagsMutuallyExclusive("lines", "from")
	return cmd
}

// resolveDSN finds the database to read.
func (f *tailFlags) resolveDSN(cmd *cobra.Command) (string, error) {
	if !cmd.Flags().Changed("data-dir") {
		named, err := target.NamedDatabase(cmd)
		switch {
		case err != nil || named != "":
			return named, err
		case f.target.DSN != "" || os.Getenv("DATABASE_URL") != "":
			return target.DatabaseURL(cmd, f.target.DSN)
		}
		if dsn, err := target.CurrentDatabase(cmd); err != nil || dsn != "" {
			return dsn, err
		}
	}
	path := filepath.Join(f.dataDir, daemon.DSNFile)
	text, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		return "", fmt.Errorf("no database to read: give --dsn, or --data-dir of a running regent dev (there is no %s)", path)
	}
	if err != nil {
		return "", fmt.Errorf("read connection string: %w", err)
	}
	target.SetSource(cmd, path)
	return connect.CheckedDSN(path, strings.TrimSpace(string(text)))
}

// tailer reads the partitions of one queue.
type tailer struct {
	cmd      *cobra.Command
	flags    *tailFlags
	client   *client.SQL
	queue    string
	format   term.Format
	next     map[string]int64 // by partition: the offset to read from, once a message was read
	since    *time.Time       // where partitions without next begin; nil: at their first message
	listed   *time.Time       // the safe time of the previous listing
	buffered []client.Message // for formats that are one document
}

func runTail(cmd *cobra.Command, f *tailFlags, queue string) error {
	if f.last < 0 || f.last > 10*tailPage {
		return fmt.Errorf("--lines must be between 0 and %d", 10*tailPage)
	}
	begin, err := f.begin(time.Now())
	if err != nil {
		return err
	}
	dsn, err := f.resolveDSN(cmd)
	if err != nil {
		return err
	}
	c, err := client.OpenSQL(cmd.Context(), dsn, client.NewRetrier(time.Duration(f.target.RetryFor), cmd))
	if err != nil {
		return err
	}
	defer c.Close()
	t := &tailer{cmd: cmd, flags: f, client: c, queue: queue, format: f.format.Resolve(cmd.OutOrStdout(), "ndjson"), next: map[string]int64{}}
	if f.follow && t.format != "table" {
		t.format = "ndjson"
	}
	err = t.run(cmd.Context(), begin)
	if f.follow && cmd.Context().Err() != nil {
		return nil
	}
	return err
}

// tailStart says where to start in every partition.
type tailStart struct {
	last  int // number of recent messages, unless since is set
	all   bool
	since *time.Time
}

func (f *tailFlags) begin(now time.Time) (tailStart, error) {
	if f.from == "" {
		return tailStart{last: f.last}, nil
	}
	from, err := positionOf("from", f.from, now)
	if from.Start || from.Time.Equal(now) { // "now" must not depend on the database's clock
		return tailStart{all: from.Start}, err
	}
	return tailStart{since: &from.Time}, err
}

func (t *tailer) run(ctx context.Context, begin tailStart) error {
	t.since, t.listed = begin.since, begin.since
	if _, err := t.client.Queue(ctx, t.queue, client.OnePartition); err != nil {
		return err
	}
	if err := t.first(ctx, begin); err != nil {
		return err
	}
	if t.flags.partition != "" && len(t.next) == 0 && !t.flags.follow {
		if err := t.requirePartition(ctx); err != nil {
			return err
		}
	}
	for t.flags.follow {
		if err := client.Sleep(ctx, client.PollEvery); err != nil {
			return err
		}
		if err := t.poll(ctx); err != nil {
			return err
		}
	}
	if t.format == "json" || t.format == "yaml" {
		return printMessages(t.cmd, t.format, t.buffered)
	}
	return nil
}

func (t *tailer) requirePartition(ctx context.Context) error {
	all, _, err := t.client.WrittenPartitions(ctx, t.queue, nil)
	if err == nil && !slices.ContainsFunc(all, func(p client.WrittenPartition) bool { return p.Name == t.flags.partition }) {
		return fmt.Errorf("queue %q has no partition %q", t.queue, t.flags.partition)
	}
	return err
}

// list returns the partitions that may have been written since the previous call.
func (t *tailer) list(ctx context.Context) ([]client.WrittenPartition, error) {
	if t.flags.partition != "" { // reading it costs no more than asking
		return []client.WrittenPartition{{Name: t.flags.partition, Head: math.MaxInt64}}, nil
	}
	written, safeTime, err := t.client.WrittenPartitions(ctx, t.queue, t.listed)
	t.listed = &safeTime
	return written, err
}

// first prints the existing messages.
func (t *tailer) first(ctx context.Context, begin tailStart) error {
	if begin.all || begin.since != nil {
		return t.poll(ctx)
	}
	written, err := t.list(ctx)
	if err != nil {
		return err
	}
	slices.SortFunc(written, func(a, b client.WrittenPartition) int { return b.WrittenBefore.Compare(a.WrittenBefore) })
	var last []client.Message
	var oldest string // the time of the oldest message to print, once enough have been read
	for _, p := range written {
		if t.flags.partition == "" && (begin.last == 0 || oldest >= p.WrittenBefore.UTC().Format(client.TimestampLayout)) {
			t.next[p.Name] = p.Head + 1
			continue
		}
		got, err := t.client.Read(ctx, client.ReadRequest{Queue: t.queue, Partition: p.Name, Limit: max(begin.last, 1)})
		if err != nil {
			return err
		}
		t.advance(p.Name, got)
		last = append(last, got...)
		if begin.last > 0 && (len(last) >= 2*begin.last || len(last) >= begin.last && oldest == "") {
			last = newestMessages(last, begin.last)
			oldest = last[0].CreatedAt
		}
	}
	return t.show(newestMessages(last, begin.last))
}

// newestMessages returns up to n messages, the oldest first.
func newestMessages(messages []client.Message, n int) []client.Message {
	slices.SortStableFunc(messages, func(a, b client.Message) int {
		return cmp.Or(cmp.Compare(a.CreatedAt, b.CreatedAt), cmp.Compare(a.Partition, b.Partition))
	})
	return messages[max(0, len(messages)-n):]
}

// drain prints a partition from where reading stopped to its end.
func (t *tailer) drain(ctx context.Context, name string) error {
	for {
		req := client.ReadRequest{Queue: t.queue, Partition: name, Limit: tailPage}
		if from, known := t.next[name]; known || t.since == nil {
			req.From = &from
		} else {
			req.Since = t.since
		}
		got, err := t.client.Read(ctx, req)
		if err != nil {
			return err
		}
		t.advance(name, got)
		if err := t.show(got); err != nil {
			return err
		}
		if len(got) < tailPage {
			return nil
		}
	}
}

func (t *tailer) advance(name string, got []client.Message) {
	if len(got) > 0 {
		t.next[name] = *got[len(got)-1].Offset + 1
	}
}

// poll prints the messages added since the last read.
func (t *tailer) poll(ctx context.Context) error {
	written, err := t.list(ctx)
	if err != nil {
		return err
	}
	slices.SortFunc(written, func(a, b client.WrittenPartition) int { return cmp.Compare(a.Name, b.Name) })
	for _, p := range written {
		if p.Head < t.next[p.Name] {
			continue
		} else if err := t.drain(ctx, p.Name); err != nil {
			return err
		}
	}
	return nil
}

func (t *tailer) show(messages []client.Message) error {
	switch t.format {
	case "json", "yaml":
		t.buffered = append(t.buffered, messages...)
		return nil
	case "ndjson":
		return printMessages(t.cmd, t.format, messages)
	}
	var lines []string
	for _, m := range messages {
		line := fmt.Sprintf("%s  %s@%d  %s  %s", m.CreatedAt, m.Partition, *m.Offset, m.TransactionID, valueCell(m.Data, m.Headers, wholeLine))
		if headers := headersCell(m.Data, m.Headers, wholeLine); headers != "" {
			line += "  " + headers
		}
		lines = append(lines, line)
	}
	return term.Lines(lines...).Write(t.cmd.OutOrStdout())
}
