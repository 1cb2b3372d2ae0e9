package cli

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
)

// popRetryFor limits retries of pops that were rejected or never sent. A pop whose response was
// lost is not retried.
const popRetryFor = 10 * time.Second

type popFlags struct {
	target           target.Flags
	format           term.Format
	partition, group string
	batch, parts     int
	wait, lease      term.DurationFlag
	autoAck          bool
	from             string
}

func newPopCmd() *cobra.Command {
	var f popFlags
	cmd := &cobra.Command{
		Use:   "pop QUEUE",
		Short: "Lease the next messages of a queue",
		Long: `Pop leases the next messages of a queue, oldest first within each partition.
They are redelivered unless acknowledged before the lease expires. The output
can be piped to "regent ack".

Consumers without --group share one cursor. --from sets the starting point of a
new group and is ignored afterwards. With --wait, a missing queue is created, so
that the group subscribes before the first message.

In a pipe, each message is one line. Payloads are unchanged, except that line
breaks between JSON tokens become spaces. With --dsn, encrypted payloads are
shown as stored, because only a server has the key.

Exits with code 4 if no message is available. Interrupting a wait is not an
error.`,
		Example: `  regent pop orders --group billing --batch 10 --wait 30s
  regent pop orders --group billing -o ndjson | regent ack --group billing -`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			err := runPop(cmd, &f, args[0])
			if f.wait > 0 && term.Interrupted(cmd.Context(), err) {
				return nil
			}
			return err
		},
	}
	f.target.AddFlags(cmd, popRetryFor)
	f.format.AddLineFlag(cmd)
	fl := cmd.Flags()
	fl.StringVar(&f.partition, "partition", "", "pop from this partition only")
	fl.StringVar(&f.group, "group", "", "consumer group (default: none)")
	fl.IntVar(&f.batch, "batch", 1, "maximum number of messages")
	fl.IntVar(&f.parts, "partitions", 1, "maximum number of partitions (0: unlimited)")
	fl.Var(&f.wait, "wait", "how long to wait for a message (default: do not wait)")
	fl.Var(&f.lease, "lease", "how long the messages stay leased (default: the queue's lease time)")
	fl.BoolVar(&f.autoAck, "auto-ack", false, "acknowledge on delivery: at most once, no lease")
	fl.StringVar(&f.from, "from", "earliest", `where a new group starts: earliest, latest, or a time such as 2026-12-01 (UTC), RFC 3339 or "15m ago"`)
	return cmd
}

func (f *popFlags) request(queue string, now time.Time) (client.PopRequest, error) {
	if f.batch < 1 {
		return client.PopRequest{}, fmt.Errorf("--batch must be at least 1")
	}
	if f.partition != "" && f.parts != 1 {
		return client.PopRequest{}, fmt.Errorf("--partitions cannot be used with --partition")
	}
	req := client.PopRequest{Queue: queue, Partition: f.partition, Group: f.group, Batch: f.batch, Partitions: f.parts,
		Wait: time.Duration(f.wait), Lease: time.Duration(f.lease), AutoAck: f.autoAck}
	from, err := positionOf("from", f.from, now)
	switch {
	case from.Start:
		req.Mode = "all"
	case from.End:
		req.Mode = "new"
	default:
		req.From = from.Time.UTC().Format(time.RFC3339Nano)
	}
	return req, err
}

func runPop(cmd *cobra.Command, f *popFlags, queue string) error {
	req, err := f.request(queue, time.Now())
	if err != nil {
		return err
	}
	c, err := client.Open(cmd.Context(), cmd, &f.target)
	if err != nil {
		return err
	}
	defer c.Close()
	if req.Wait == 0 { // a waiting pop may subscribe before the queue exists
		if _, err := c.Queue(cmd.Context(), queue, client.OnePartition); err != nil {
			return err
		}
	}
	messages, err := c.Pop(cmd.Context(), req)
	if err != nil {
		return err
	}
	if len(messages) == 0 {
		return term.NothingToDo("queue %q has no available messages%s", queue, whyHeldBack(cmd, c, req))
	}
	return printMessages(cmd, f.format, messages)
}

// whyHeldBack explains an empty pop by the controls of its group. It returns "" if there are none or they cannot be read.
func whyHeldBack(cmd *cobra.Command, c client.Client, req client.PopRequest) string {
	controls, err := readControls(cmd, c, client.GroupOnQueue{Group: cmp.Or(req.Group, "__QUEUE_MODE__"), Queue: req.Queue})
	if text := controlsCell(controls); err == nil && text != "" {
		return " (" + text + ")"
	}
	return ""
}

// printMessages prints messages, as NDJSON in a pipe.
func printMessages(cmd *cobra.Command, format term.Format, messages []client.Message) error {
	format = format.Resolve(cmd.OutOrStdout(), "ndjson")
	return format.PrintList(cmd, messages, term.Items(messages), func() term.Table { return messageTable(messages) })
}

func messageTable(messages []client.Message) term.Table {
	t := term.Table{Header: []string{"PARTITION", "TRANSACTION ID", "CREATED", "ATTEMPT", "DATA"}}
	for _, m := range messages {
		t.Rows = append(t.Rows, []string{m.Partition, term.OneLine(m.TransactionID, 40), m.CreatedAt,
			fmt.Sprint(m.DeliveryAttempt), valueCell(m.Data, m.Headers, 80)})
	}
	addColumn(&t, "HEADERS", func(i int) string { return headersCell(messages[i].Data, messages[i].Headers, 60) })
	leases := leaseIDs(messages)
	for i, id := range leases {
		if i == 0 {
			t.Rows = append(t.Rows, []string{""})
		}
		t.Rows = append(t.Rows, []string{"lease " + id})
	}
	return t
}

func leaseIDs(messages []client.Message) []string {
	var ids []string
	for _, m := range messages {
		if m.LeaseID != "" && !slices.Contains(ids, m.LeaseID) {
			ids = append(ids, m.LeaseID)
		}
	}
	return ids
}
