package cli

import (
	"github.com/spf13/cobra"

	"regent.local/regent/cmd/internal/ingest"
)

func newPushCmd() *cobra.Command {
	var f ingest.Options
	cmd := &cobra.Command{
		Use:   "push QUEUE [FILE]",
		Short: "Push a file or standard input, one JSON value a line",
		Long: `Push sends NDJSON: each line of FILE is one JSON value and becomes one message.
Without FILE, or with -, it reads standard input.

Lines of one partition keep their order. While a file is pushed, the last
acknowledged line is kept beside it in FILE` + ingest.ProgressSuffix + `; after an
interruption the same command goes on behind that line, and lines that were sent
but not acknowledged are sent again with the same transactionId, so that they
are stored once. Standard input has no such file.

A transactionId is taken from --id-key, else made of the SHA-256 of the whole file
and the line number, for which the file is read once more before it is pushed.
Pushing the same content twice within the queue's dedup window stores it once,
whatever the name and the time of the file; a file that was changed is another one,
and all its lines are new. Standard input is new each time. JSON paths are those of
RFC 9535; a.b is short for $.a.b.

With --dsn an encrypted queue refuses what is pushed: only a server has the key.`,
		Example: `  regent push orders events.ndjson --partition-key customer.id --id-key event_id
  tail -F app.log | regent push logs`,
		Args: cobra.RangeArgs(1, 2),
		RunE: func(cmd *cobra.Command, args []string) error {
			file := "-"
			if len(args) == 2 {
				file = args[1]
			}
			return ingest.Run(cmd, &f, args[0], file)
		},
	}
	f.Target.AddFlags(cmd, ingest.DefaultRetryFor)
	f.Format.AddFlag(cmd)
	fl := cmd.Flags()
	fl.StringVar(&f.Partition, "partition", "", "partition for all messages (default "+ingest.DefaultPartName+")")
	fl.StringVar(&f.PartitionKey, "partition-key", "", "JSON path of the partition name (default: --partition)")
	fl.StringVar(&f.IDKey, "id-key", "", "JSON path of the transactionId (default: derived from the file's content and the position)")
	fl.StringVar(&f.Key, "key", "", "JSON path of the message key, for compacted queues")
	fl.IntVar(&f.Batch, "batch", 500, "maximum messages per request")
	f.BatchBytes = ingest.DefaultBatchBytes
	fl.Var(&f.BatchBytes, "batch-bytes", "maximum payload bytes per request, unless one message is larger")
	fl.IntVar(&f.Concurrency, "concurrency", 4, "concurrent requests; at most one per partition")
	fl.BoolVar(&f.Restart, "restart", false, "ignore the progress file and start from the beginning")
	fl.BoolVar(&f.SkipBad, "skip-bad", false, "report and skip invalid records instead of stopping")
	fl.BoolVar(&f.Yes, "yes", false, "continue even if messages may be stored twice")
	cmd.MarkFlagsMutuallyExclusive("partition", "partition-key")
	return cmd
}
