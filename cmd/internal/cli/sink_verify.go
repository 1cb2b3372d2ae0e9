package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/workers/s3sink"
)

// optionalServerTimeout bounds the wait for a server that the command can do without.
const optionalServerTimeout = 10 * time.Second

type sinkVerifyFlags struct {
	archiveFlags
	remote target.Flags
}

func newSinkVerifyCmd() *cobra.Command {
	var f sinkVerifyFlags
	cmd := &cobra.Command{
		Use:   "verify [QUEUE]",
		Short: "Check archived objects against their manifests",
		Long: `Verify reads the objects of one queue, or of all queues, and exits with 5 if any
is missing, damaged, unavailable or not listed in a manifest. It also reports
messages that were deleted before they were archived.

Only the sink's database can tell that the newest windows were removed. Name it
or its server with --dsn, --url or --context. Without these flags, REGENT_URL or
the current context is used if it answers and writes to the same destination.

` + archiveHelp,
		Example: `  regent sink verify orders --dir archive --url ` + target.DefaultURL,
		Args:    cobra.MaximumNArgs(1),
		RunE:    func(cmd *cobra.Command, args []string) error { return f.run(cmd, append(args, "")[0]) },
	}
	f.addFlags(cmd)
	f.remote.AddFlags(cmd, queryRetryFor)
	cmd.Flags().Lookup("url").Usage = "address of the HTTP API (default: REGENT_URL, else the context, else none)"
	return cmd
}

func (f *sinkVerifyFlags) run(cmd *cobra.Command, queue string) error {
	var results []s3sink.Verification
	err := f.with(cmd, func(archive *s3sink.Archive, filter s3sink.Filter) error {
		commits, err := f.commits(cmd, archive.Destination())
		if err == nil {
			results, err = archive.Verify(cmd.Context(), queue, filter, commits)
		}
		return err
	})
	if err != nil {
		return err
	}
	var lines []string
	for _, v := range results {
		lines = append(lines, verificationLines(v)...)
		if !v.Intact() {
			err = term.WithCode(term.ExitCheck, errors.New("the archive has missing, damaged, unavailable or stray objects"))
		}
	}
	return errors.Join(f.format.PrintList(cmd, results, term.Items(results), func() term.Table { return term.Lines(lines...) }), err)
}

// commits returns the last window of each queue that the database has written to the archive. An archive must be
// verifiable when its database is lost, so only a server that is named by a flag has to answer.
func (f *sinkVerifyFlags) commits(cmd *cobra.Command, d s3sink.Destination) (map[string]s3sink.Commit, error) {
	if slices.ContainsFunc([]string{"url", "dsn", "context"}, cmd.Flags().Changed) {
		sinks, err := f.sinks(cmd.Context(), cmd)
		if err != nil {
			return nil, err
		}
		return commitsOfCopy(sinks, d)
	}
	if _, err := f.remote.Resolve(cmd); err == nil && target.IsDefault(cmd) {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), optionalServerTimeout)
	defer cancel()
	sinks, err := f.sinks(ctx, cmd)
	if err != nil {
		fmt.Fprintf(cmd.ErrOrStderr(), "regent: %s; continuing without the database\n", client.ErrorLine(err, cmd.Annotations[target.SourceAnnotation]))
	}
	return commitsWhere(sinks, func(_, destination string) bool { return destination == d.String() }), nil
}

func (f *sinkVerifyFlags) sinks(ctx context.Context, cmd *cobra.Command) ([]wire.SinkStatus, error) {
	c, err := client.Open(ctx, cmd, &f.remote)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	list, err := listSinks(ctx, c)
	return list.Sinks, err
}

// commitsOfCopy selects the sink that writes to d. If none does, d is a copy or another path to the same folder, and
// the sink is found by its name and prefix.
func commitsOfCopy(sinks []wire.SinkStatus, d s3sink.Destination) (map[string]s3sink.Commit, error) {
	name := cmp.Or(strings.TrimSpace(os.Getenv("QUEEN_S3_SINK")), "default")
	commits := commitsWhere(sinks, func(_, destination string) bool { return destination == d.String() })
	if len(commits) == 0 {
		commits = commitsWhere(sinks, func(sink, destination string) bool {
			return sink == name && strings.HasSuffix(destination, "/"+d.Prefix)
		})
	}
	if len(commits) == 0 {
		return nil, fmt.Errorf("the database has no sink %q (QUEEN_S3_SINK) with prefix %q (QUEEN_S3_PREFIX); see \"regent sink status\"", name, d.Prefix)
	}
	return commits, nil
}

func commitsWhere(sinks []wire.SinkStatus, matches func(sink, destination string) bool) map[string]s3sink.Commit {
	commits := map[string]s3sink.Commit{}
	for _, s := range sinks {
		if s.Destination != nil && matches(s.Sink, *s.Destination) {
			commits[s.Queue] = s3sink.CommitOf(s.Windows, s.ArchivedUntil, s.LastCommitAt)
		}
	}
	return commits
}

func verificationLines(v s3sink.Verification) []string {
	line := fmt.Sprintf("%s: verified %s in %s (%s); the archive ends at %s", v.Queue,
		term.Count(v.Records, "message"), term.Count(v.Objects, "object"), term.FormatSize(v.Bytes), formatTime(v.End))
	lines := append([]string{line}, archiveProblemLines(v.Problems)...)
	if !v.EndChecked {
		lines = append(lines, "not checked: whether later windows were removed; this needs --url or --dsn of the sink's database")
	}
	return lines
}
