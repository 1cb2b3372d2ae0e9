package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/workers/s3sink"
)

func newSinkCmd() *cobra.Command {
	return parentCmd("sink", "Inspect, verify and restore the archive", newSinkStatusCmd(), newSinkVerifyCmd(), newSinkRestoreCmd())
}

func newSinkStatusCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "status",
		Short: "Show how far each queue is archived",
		Args:  cobra.NoArgs,
	}
	return clientCmd(cmd, func(c client.Client, format term.Format, _ []string) error {
		list, err := listSinks(cmd.Context(), c)
		if err != nil {
			return err
		}
		return format.PrintList(cmd, list, term.Items(list.Sinks), func() term.Table { return sinkTable(list.Sinks) })
	})
}

func listSinks(ctx context.Context, c client.Client) (wire.SinkList, error) {
	list, err := client.Decoded[wire.SinkList](c.Sinks(ctx))
	if err != nil {
		return list, fmt.Errorf("list sinks: %w", err)
	}
	return list, nil
}

func sinkTable(sinks []wire.SinkStatus) term.Table {
	if len(sinks) == 0 {
		return term.Lines("No queue is archived. Start a server with QUEEN_S3_QUEUES and a bucket or REGENT_SINK_DIR.")
	}
	t := term.Table{Header: []string{"SINK", "QUEUE", "STATE", "ARCHIVED UNTIL", "LAG", "MESSAGES", "SIZE", "LOST", "OWNER", "PROBLEM"}}
	for _, s := range sinks {
		owner, problem := "-", "-"
		if s.Owner != nil {
			owner = *s.Owner
		}
		switch {
		case s.State == "missing":
			problem = "the queue does not exist"
		case s.LastError != nil && (s.State == "failing" || s.State == "conflict"):
			problem = *s.LastError
		case s.SafeTimeHeldBy != nil:
			problem = "waiting for " + *s.SafeTimeHeldBy
		}
		t.Rows = append(t.Rows, []string{s.Sink, s.Queue, s.State, formatTime(s.ArchivedUntil), (time.Duration(s.LagSeconds) * time.Second).String(),
			humanize.Comma(s.Records), term.FormatSize(s.Bytes), humanize.Comma(s.RecordsLost), owner, problem})
	}
	return t
}

const archiveHelp = `The archive is found through the server's variables (QUEEN_S3_* or
REGENT_SINK_DIR), or in the folder given by --dir.`

// archiveFlags select an archive and a time range.
type archiveFlags struct {
	dir, since, until string
	format            term.Format
}

func (f *archiveFlags) addFlags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.dir, "dir", "", "folder that contains the archive's prefix, such as a copy of the bucket")
	cmd.Flags().StringVar(&f.since, "since", "", "only messages stored at or after this time")
	cmd.Flags().StringVar(&f.until, "until", "", "only messages stored before this time")
	f.format.AddFlag(cmd)
}

// with calls read with the archive and shows its progress.
func (f *archiveFlags) with(cmd *cobra.Command, read func(*s3sink.Archive, s3sink.Filter) error) (err error) {
	var filter s3sink.Filter
	if filter.Since, err = timeOf("since", f.since, time.Now()); err != nil {
		return err
	}
	if filter.Until, err = timeOf("until", f.until, time.Now()); err != nil {
		return err
	}
	if filter.Since != nil && filter.Until != nil && !filter.Since.Before(*filter.Until) {
		return errors.New("--since must be before --until")
	}
	destination, err := s3sink.DestinationFromEnv(os.Getenv, f.dir)
	if err != nil && f.dir == "" {
		return fmt.Errorf("%w (--dir reads a folder instead)", err)
	} else if err != nil {
		return err
	}
	archive, err := s3sink.OpenArchive(destination)
	if err != nil {
		return err
	}
	defer archive.Close()
	progress := &archiveProgress{cmd: cmd}
	archive.Progress, archive.Retrying = progress.update, progress.retrying
	switch err = read(archive, filter); {
	case errors.Is(err, s3sink.ErrDenied):
		return term.WithCode(term.ExitAuth, err)
	case errors.Is(err, s3sink.ErrUnavailable):
		return term.WithCode(term.ExitServer, err)
	}
	return err
}

func archiveProblemLines(problems []s3sink.Problem) (lines []string) {
	const limit = 20
	for i, p := range problems {
		if i == limit {
			return append(lines, fmt.Sprintf("and %d more; -o json lists all", len(problems)-limit))
		}
		lines = append(lines, p.String())
	}
	return lines
}
