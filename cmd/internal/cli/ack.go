package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"time"

	"github.com/spf13/cobra"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/records"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
)

// ackBatch is how many acknowledgements go into one call.
const ackBatch = 1000

type ackFlags struct {
	target                            target.Flags
	format                            term.Format
	partitionID, transactionID, lease string
	group, status, reason             string
	retryAfter                        term.DurationFlag
	retryAfterMs                      *int32 // nil without --retry-after
}

func newAckCmd() *cobra.Command {
	var f ackFlags
	cmd := &cobra.Command{
		Use:   "ack [-]",
		Short: "Acknowledge messages",
		Long: `Ack reports the result of processing popped messages: completed, failed
(redeliver until the queue's retry limit, then dead-letter), retry (redeliver
without counting a failure), unstarted (also without counting a delivery, and
returning the tokens of a rate limit) or dlq (dead-letter now). With -, it reads
the output of "regent pop -o ndjson".

Within a partition, the first message that is not completed ends the batch, and
later messages are redelivered whatever their status. To dead-letter several
messages, pop them one at a time. On an unordered queue, each result applies
only to its own message, and needs the lease.

It prints one result per message and exits with code 1 if any was rejected.`,
		Example: `  regent ack --group billing --partition-id $P --transaction-id $T --lease $L
  regent pop orders --group billing -o ndjson | regent ack --group billing -`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return runAck(cmd, &f, args) },
	}
	f.target.AddFlags(cmd, popRetryFor)
	f.format.AddFlag(cmd)
	fl := cmd.Flags()
	fl.StringVar(&f.partitionID, "partition-id", "", "the message's partitionId")
	fl.StringVar(&f.transactionID, "transaction-id", "", "the message's transactionId")
	fl.StringVar(&f.lease, "lease", "", "the message's leaseId")
	fl.StringVar(&f.group, "group", "", "consumer group (default with -: the messages' own)")
	enumFlag(cmd, &f.status, "status", "completed", "result", "completed", "failed", "retry", "unstarted", "dlq")
	fl.StringVar(&f.reason, "error", "", "failure reason, stored with a dead letter")
	fl.Var(&f.retryAfter, "retry-after", "with failed or retry: delay before redelivery, instead of the queue's back-off")
	return cmd
}

func runAck(cmd *cobra.Command, f *ackFlags, args []string) error {
	if cmd.Flags().Changed("retry-after") {
		ms := time.Duration(f.retryAfter).Milliseconds()
		if f.status != "failed" && f.status != "retry" {
			return errors.New("--retry-after requires --status failed or retry")
		}
		if ms < 0 || ms > math.MaxInt32 {
			return errors.New("--retry-after must be from 0s to 24d")
		}
		f.retryAfterMs = new(int32(ms))
	}
	calls, err := f.calls(cmd.InOrStdin(), args)
	if err != nil {
		return err
	}
	if len(calls) == 0 {
		return term.NothingToDo("no messages to acknowledge")
	}
	c, err := client.Open(cmd.Context(), cmd, &f.target)
	if err != nil {
		return err
	}
	defer c.Close()
	var results []client.AckResult
	for _, call := range calls {
		got, err := c.Ack(cmd.Context(), call.group, call.items)
		if err != nil {
			return errors.Join(err, printAckResults(cmd, f.format, results))
		}
		results = append(results, got...)
	}
	if err := printAckResults(cmd, f.format, results); err != nil {
		return err
	}
	return ackError(results)
}

// ackCall is one request: up to ackBatch items of one group.
type ackCall struct {
	group string
	items []client.AckItem
}

// calls collects what to acknowledge from the flags or from messages in in.
func (f *ackFlags) calls(in io.Reader, args []string) ([]ackCall, error) {
	switch {
	case len(args) == 0 && f.partitionID != "" && f.transactionID != "":
		item := client.AckItem{TransactionID: f.transactionID, PartitionID: f.partitionID, LeaseID: f.lease,
			Status: f.status, Error: client.Optional(f.reason), RetryAfterMs: f.retryAfterMs}
		return []ackCall{{f.group, []client.AckItem{item}}}, nil
	case len(args) == 0:
		return nil, errors.New("specify --partition-id and --transaction-id, or - to read messages from standard input")
	case args[0] != "-":
		return nil, fmt.Errorf("unexpected argument %q: only - (standard input) is accepted", args[0])
	case f.partitionID != "" || f.transactionID != "" || f.lease != "":
		return nil, errors.New("--partition-id, --transaction-id and --lease cannot be used with -")
	}
	return f.readMessages(in)
}

// readMessages keeps the order of the input.
func (f *ackFlags) readMessages(in io.Reader) (calls []ackCall, err error) {
	lines, err := records.NewReader(in, records.Options{Elements: true})
	if err != nil {
		return nil, fmt.Errorf("standard input: %w", err)
	}
	for {
		l, err := lines.Next()
		if errors.Is(err, io.EOF) {
			return calls, nil
		}
		if err != nil {
			return nil, fmt.Errorf("standard input: %w", err)
		}
		if len(l.Data) == 0 {
			continue
		}
		group, item, err := f.itemOf(l)
		if err != nil {
			return nil, fmt.Errorf("standard input: %w", err)
		}
		last := len(calls) - 1
		if last < 0 || calls[last].group != group || len(calls[last].items) == ackBatch {
			calls = append(calls, ackCall{group: group})
			last++
		}
		calls[last].items = append(calls[last].items, item)
	}
}

func (f *ackFlags) itemOf(l records.Record) (group string, item client.AckItem, err error) {
	var m struct{ PartitionID, TransactionID, LeaseID, ConsumerGroup string }
	if err := json.Unmarshal(l.Data, &m); err != nil {
		return "", client.AckItem{}, &records.Error{Line: l.Line, Reason: "not a message: " + err.Error()}
	}
	if m.PartitionID == "" || m.TransactionID == "" {
		return "", client.AckItem{}, &records.Error{Line: l.Line, Reason: "missing partitionId or transactionId: expected the output of regent pop -o ndjson"}
	}
	if group = f.group; group == "" {
		group = m.ConsumerGroup
	}
	return group, client.AckItem{TransactionID: m.TransactionID, PartitionID: m.PartitionID, LeaseID: m.LeaseID,
		Status: f.status, Error: client.Optional(f.reason), RetryAfterMs: f.retryAfterMs}, nil
}

func printAckResults(cmd *cobra.Command, format term.Format, results []client.AckResult) error {
	return format.PrintList(cmd, results, term.Items(results), func() term.Table { return ackResultTable(results) })
}

func ackResultTable(results []client.AckResult) term.Table {
	t := term.Table{Header: []string{"TRANSACTION ID", "RESULT", "LEASE", "REASON"}}
	for _, v := range results {
		word, lease, reason := "done", "kept", ""
		switch {
		case !v.Success:
			word = "rejected"
		case v.DLQ:
			word = "dead letter"
		case v.Noop:
			word = "already done"
		}
		if v.LeaseReleased {
			lease = "released"
		}
		if v.Error != nil {
			reason = *v.Error
		}
		t.Rows = append(t.Rows, []string{term.OneLine(v.TransactionID, 60), word, lease, term.OneLine(reason, 100)})
	}
	return t
}

// ackError fails when any item was rejected.
func ackError(results []client.AckResult) error {
	refused, reason := 0, ""
	for _, v := range results {
		if !v.Success {
			refused++
			if v.Error != nil && reason == "" {
				reason = ": " + *v.Error
			}
		}
	}
	if refused == 0 {
		return nil
	}
	return term.WithCode(term.ExitUser, fmt.Errorf("%d of %s rejected%s", refused, term.Count(int64(len(results)), "acknowledgement"), reason))
}
