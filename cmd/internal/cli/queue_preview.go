package cli

import (
	"encoding/json"
	"fmt"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

func newQueuePreviewCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "retention-preview NAME",
		Short: "Show what retention and compaction would delete now, and by which rule",
		Long: `Retention-preview deletes nothing. To preview other options, run
"regent queue configure NAME ... --dry-run".`,
		Args: cobra.ExactArgs(1),
	}
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		text, err := c.RetentionPreview(cmd.Context(), args[0])
		if err != nil {
			return err
		}
		var p wire.RetentionPreview
		if err := json.Unmarshal(text, &p); err != nil {
			return fmt.Errorf("preview %q: %w", args[0], err)
		}
		return format.Print(cmd, text, func() term.Table { return previewTable(p) })
	})
}

// dryRunTable returns the heading of a configure dry run.
func dryRunTable(queue string, text json.RawMessage) term.Table {
	t := term.Lines("nothing was changed; queue " + queue + " would be:")
	var response struct{ Retention *wire.RetentionPreview }
	if json.Unmarshal(text, &response) == nil && response.Retention != nil {
		t = previewTable(*response.Retention)
		t.Rows = append(t.Rows, []string{""}, []string{"nothing was changed; queue " + queue + " would be:"})
	}
	return t
}

// previewLines returns a sentence for each way in which messages or dead letters would be deleted.
func previewLines(p wire.RetentionPreview) (lines []string) {
	if p.Totals.Messages > 0 {
		lines = append(lines, fmt.Sprintf("the next sweep would delete %s (%s unread, %s) in %s from queue %s", term.Count(p.Totals.Messages, "message"),
			humanize.Comma(p.Totals.Unread), term.FormatSize(p.Totals.Bytes), term.Count(p.Totals.Segments, "segment"), p.Queue))
	}
	c := orZero(p.Compaction)
	if c.Messages > 0 {
		lines = append(lines, fmt.Sprintf("compaction would delete %s (%s unread, %s, %s) from queue %s", term.Count(c.Messages, "message"),
			humanize.Comma(c.Unread), term.Count(c.Tombstones, "tombstone"), term.FormatSize(c.Bytes), p.Queue))
	}
	if c.Later > 0 {
		lines = append(lines, fmt.Sprintf("compaction would later delete %s of queue %s, which it has to keep for now", term.Count(c.Later, "message"), p.Queue))
	}
	if d := orZero(p.DeadLetters); d.Messages > 0 {
		lines = append(lines, fmt.Sprintf("the next sweep would delete %s (%s) from queue %s", term.Count(d.Messages, "dead letter"), term.FormatSize(d.Bytes), p.Queue))
	}
	if !p.Complete {
		lines = append(lines, "the preview of queue "+p.Queue+" is incomplete: more may be deleted")
	}
	return lines
}

// previewTable returns a summary and one row per range that retention would delete.
func previewTable(p wire.RetentionPreview) term.Table {
	lines := previewLines(p)
	if p.Hashes.Rows > 0 {
		lines = append(lines, fmt.Sprintf("the next sweep would forget %s of old transaction ids of queue %s", term.Count(p.Hashes.Rows, "row"), p.Queue))
	}
	if len(lines) == 0 {
		lines = []string{"the next sweep would delete nothing from queue " + p.Queue}
	}
	t := term.Lines(lines...)
	if len(p.Partitions) == 0 {
		return t
	}
	t.Rows = append(t.Rows, []string{""}, []string{"PARTITION", "RULE", "OFFSETS", "SEGMENTS", "MESSAGES", "UNREAD", "SIZE"})
	for _, c := range p.Partitions {
		t.Rows = append(t.Rows, []string{c.Partition, c.Rule, fmt.Sprintf("%d-%d", c.FirstOffset, c.LastOffset), humanize.Comma(c.Segments),
			humanize.Comma(c.Messages), humanize.Comma(c.Unread), term.FormatSize(c.Bytes)})
	}
	return t
}
