package cli

import (
	"github.com/spf13/cobra"

	"regent.local/regent/cmd/internal/ingest"
	"regent.local/regent/cmd/internal/records"
)

func newPushCmd() *cobra.Command {
	var f ingest.Options
	cmd := &cobra.Command{
		Use:   "push QUEUE [FILE]",
		Short: "Push messages from a file or standard input",
		Long: `Push sends each record of FILE as one message. Without FILE, or with -, it reads
standard input. Messages of one partition keep their order. A queue that is
unordered or has spreadPartitions distributes those for the default partition.

The input is UTF-8, or UTF-16 with a byte order mark, and may be gzipped. Its
format is detected, or set with --format:

  ndjson  one JSON value per line (also detected for an array on one line)
  json    JSON values that may span lines
  array   the elements of a JSON array
  csv     one object of strings per row, keyed by the header

Progress is saved in FILE` + ingest.ProgressSuffix + `. After an interruption, or after you
correct an invalid record, run the same command to continue.

The transactionId comes from --id-key, or else from the file's SHA-256 and the
record number. Pushing the same content twice within the queue's dedup window
therefore stores it once. A changed file and standard input get new IDs. JSON
paths follow RFC 9535; a.b is short for $.a.b.

An export of the console, or of a list with --export, is loaded with its
payloads, partitions, ids, keys and headers. It must be complete. Flags replace
single parts, and with --payload-key its lines are ordinary records.

The report of a single message has its reference, for regent job.

With --dsn, an encrypted queue rejects plaintext: only a server has the key.`,
		Example: `  regent push orders events.ndjson --partition-key customer.id --id-key event_id
  tail -F app.log | regent push logs --header source=web-1
  regent tail orders --from earliest | regent push copy --payload-key data --headers-key headers`,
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
	enumFlag(cmd, &f.InputFormat, "format", records.Auto, "input format", records.Auto, records.NDJSON, records.JSON, records.Array, records.CSV)
	fl.StringVar(&f.Delimiter, "delimiter", "", "CSV delimiter: one character or tab (default: detected)")
	fl.StringVar(&f.Partition, "partition", "", "partition for all messages (default "+ingest.DefaultPartName+")")
	fl.StringVar(&f.PartitionKey, "partition-key", "", "JSON path of the partition name (default: --partition)")
	fl.StringVar(&f.IDKey, "id-key", "", "JSON path of the transactionId (default: derived from the file's content and the position)")
	fl.StringVar(&f.Key, "key", "", "JSON path of the message key, for compacted, spread and numbered queues")
	fl.StringVar(&f.HeadersKey, "headers-key", "", "JSON path of the message's headers, an object of strings that a record may lack")
	fl.StringVar(&f.PayloadKey, "payload-key", "", "JSON path of the payload (default: the whole record)")
	addHeaderFlags(cmd, &f.Headers)
	fl.IntVar(&f.Batch, "batch", 500, "maximum messages per request")
	f.BatchBytes = ingest.DefaultBatchBytes
	fl.Var(&f.BatchBytes, "batch-bytes", "maximum payload bytes per request, unless one message is larger")
	fl.IntVar(&f.Concurrency, "concurrency", 4, "concurrent requests; at most one per partition")
	fl.BoolVar(&f.Restart, "restart", false, "ignore the progress file and start from the beginning")
	fl.BoolVar(&f.SkipBad, "skip-bad", false, "report and skip invalid records instead of stopping")
	fl.BoolVar(&f.Yes, "yes", false, "continue even if messages may be stored twice, or exported jobs lose their delay")
	fl.StringVar(&f.FromQueue, "from-queue", "", "of an export of several queues, load only this one")
	fl.BoolVar(&f.Partial, "partial", false, "load an export that is cut off, or from which lines were removed")
	cmd.MarkFlagsMutuallyExclusive("partition", "partition-key")
	return cmd
}
