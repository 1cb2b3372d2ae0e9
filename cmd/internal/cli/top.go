package cli

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"
	xterm "golang.org/x/term"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db"
)

// Escape sequences that enter and leave the alternate screen and hide the cursor.
const (
	enterScreen = "\x1b[?1049h\x1b[?25l"
	leaveScreen = "\x1b[?25h\x1b[?1049l"
)

// snapshot is what top shows at one moment.
type snapshot struct {
	At     time.Time  `json:"at"`
	Queues []topQueue `json:"queues"` // most pending first
	Groups []topGroup `json:"groups"` // furthest behind first
}

type topQueue struct {
	Queue       string     `json:"queue"`
	Partitions  int64      `json:"partitions"`
	Messages    int64      `json:"messages"`
	Pending     int64      `json:"pending"` // processing included
	Processing  int64      `json:"processing"`
	Bytes       int64      `json:"retainedBytes"`
	SizeBytes   *int64     `json:"sizeBytes"`
	Counted     bool       `json:"counted"` // if not, pending and processing are unknown
	PausedAt    *time.Time `json:"pausedAt"`
	Approximate bool       `json:"approximate,omitempty"`
	hold
	// Message growth since the previous snapshot: never negative, null in the first one.
	In *float64 `json:"ingestedPerSecond"`
}

type topGroup struct {
	Group       string `json:"group"`
	Queue       string `json:"queue"`
	State       string `json:"state"` // as Queen MQ defines it
	GroupState  string `json:"groupState"`
	Behind      int64  `json:"behind"`
	LagSeconds  int64  `json:"lagSeconds"`
	Partitions  int64  `json:"partitionsBehind"`
	Approximate bool   `json:"approximate,omitempty"`
	// Queue growth minus the growth of Behind since the previous snapshot: never negative, null in the first
	// one.
	Done *float64 `json:"processedPerSecond"`
}

type topFlags struct {
	target   target.Flags
	format   term.Format
	interval term.DurationFlag
	once     bool
}

func newTopCmd() *cobra.Command {
	f := topFlags{interval: term.DurationFlag(2 * time.Second)}
	cmd := &cobra.Command{
		Use:   "top",
		Short: "Watch queues and consumer groups",
		Long: `Top shows the queues and groups with the most pending messages, and refreshes
until interrupted. IN/S is the growth of stored messages and DONE/S a group's
processing rate. Over HTTP, a queue's pending and processing counts, size and
holding group come from the server's last statistics refresh
(STATS_INTERVAL_MS); other values are live. Counts marked ~ also come from that
refresh, because their queue is too large to count.

In a pipe, each refresh is one line of JSON.`,
		Example: `  regent top --interval 5s
  regent top --once -o json`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if time.Duration(f.interval) < 100*time.Millisecond {
				return errors.New("--interval must be at least 100ms")
			}
			c, err := client.Open(cmd.Context(), cmd, &f.target)
			if err != nil {
				return err
			}
			defer c.Close()
			if f.once {
				return f.one(cmd, c)
			}
			return f.watch(cmd, c)
		},
	}
	f.target.AddFlags(cmd, queryRetryFor)
	f.format.AddLineFlag(cmd)
	cmd.Flags().Var(&f.interval, "interval", "refresh interval")
	cmd.Flags().BoolVar(&f.once, "once", false, "print once and exit")
	return cmd
}

func (f *topFlags) one(cmd *cobra.Command, c client.Client) error {
	now, err := takeSnapshot(cmd.Context(), c, nil)
	if err != nil {
		return err
	}
	format := f.format.Resolve(cmd.OutOrStdout(), "ndjson")
	return format.Print(cmd, now, func() term.Table { return now.table(len(now.Queues), len(now.Groups)) })
}

// watch prints snapshots until interrupted. On a terminal it keeps retrying an unavailable server.
func (f *topFlags) watch(cmd *cobra.Command, c client.Client) error {
	ctx, out := cmd.Context(), cmd.OutOrStdout()
	format := f.format.Resolve(out, "ndjson")
	live := format == "table" && term.IsTerminal(out)
	if live {
		defer func() { _, _ = io.WriteString(out, leaveScreen) }()
		if err := term.WriteAll(out, []byte(enterScreen)); err != nil {
			return err
		}
	}
	var last *snapshot
	for {
		now, err := takeSnapshot(ctx, c, last)
		switch {
		case ctx.Err() != nil:
			return nil
		case err != nil && (!live || term.ExitCode(err) != term.ExitServer):
			return err
		case err != nil:
			err = drawError(out, client.ErrorLine(err, cmd.Annotations[target.SourceAnnotation]))
		default:
			last = now
			err = now.show(out, format, live)
		}
		if err != nil {
			return err
		}
		if client.Sleep(ctx, time.Duration(f.interval)) != nil {
			return nil
		}
	}
}

// takeSnapshot reads queues and groups and computes rates relative to last.
func takeSnapshot(ctx context.Context, c client.Client, last *snapshot) (*snapshot, error) {
	now := &snapshot{At: time.Now().UTC(), Queues: []topQueue{}, Groups: []topGroup{}}
	var err error
	if now.Queues, err = queueRows(ctx, c); err != nil {
		return nil, err
	}
	text, err := c.Groups(ctx)
	if err != nil {
		return nil, err
	}
	var groups []groupInfo
	if err := client.Decode(text, &groups); err != nil {
		return nil, err
	}
	for _, g := range groups {
		now.Groups = append(now.Groups, topGroup{Group: g.Name, Queue: g.QueueName, State: g.State, GroupState: g.GroupState,
			Behind: g.TotalLag, LagSeconds: g.MaxTimeLag, Partitions: g.PartitionsWithLag, Approximate: g.Approximate})
	}
	now.rates(last)
	now.sort()
	return now, nil
}

// queueRows returns queue counts: live over SQL, and cached over HTTP or if a queue is too large to count.
func queueRows(ctx context.Context, c client.Client) ([]topQueue, error) {
	text, err := c.Queues(ctx)
	if err != nil {
		return nil, err
	}
	listed, err := listedQueueRows(text)
	if own, ok := c.Backend.(*client.SQL); ok && err == nil && !slices.ContainsFunc(listed, func(q topQueue) bool { return q.Approximate }) {
		return liveQueueRows(ctx, own, listed)
	}
	return listed, err
}

// liveQueueRows takes the pauses from the listed queues, because the view with the live counts does not have them.
func liveQueueRows(ctx context.Context, c *client.SQL, listed []topQueue) ([]topQueue, error) {
	var queues []db.QueueStatusRow
	err := c.Run(ctx, client.RetryIdempotent, func() (err error) {
		queues, err = c.Queries.ListQueueStatus(ctx)
		return err
	})
	pausedAt, rows := map[string]*time.Time{}, []topQueue{}
	for _, q := range listed {
		pausedAt[q.Queue] = q.PausedAt
	}
	for _, q := range queues {
		rows = append(rows, topQueue{Queue: q.Queue, Partitions: q.Partitions, Messages: q.Messages, Pending: q.Pending, PausedAt: pausedAt[q.Queue],
			Processing: q.Processing, Bytes: q.RetainedBytes, SizeBytes: &q.SizeBytes, Counted: true, hold: hold{q.HeldBy, q.HeldMessages}})
	}
	return rows, err
}

func listedQueueRows(text json.RawMessage) ([]topQueue, error) {
	var list struct {
		Queues []queueInfo `json:"queues"`
	}
	if err := client.Decode(text, &list); err != nil {
		return nil, err
	}
	rows := []topQueue{}
	for _, q := range list.Queues {
		row := topQueue{Queue: q.Name, Messages: orZero(q.Messages.Total), Pending: orZero(q.Messages.Pending), PausedAt: q.PausedAt,
			Processing: orZero(q.Messages.Processing), Bytes: q.RetainedBytes, SizeBytes: q.SizeBytes, Counted: !q.uncounted(), hold: q.hold,
			Approximate: q.Approximate}
		_ = json.Unmarshal(q.Partitions, &row.Partitions)
		rows = append(rows, row)
	}
	return rows, nil
}

// rates leaves out approximate counts, which change only with a refresh.
func (f *snapshot) rates(last *snapshot) {
	if last == nil {
		return
	}
	seconds := max(f.At.Sub(last.At).Seconds(), 0.001)
	grown := map[string]int64{} // by queue, where it is known
	for _, q := range last.Queues {
		if !q.Approximate {
			grown[q.Queue] = -q.Messages
		}
	}
	for i, q := range f.Queues {
		if old, known := grown[q.Queue]; known && !q.Approximate {
			grown[q.Queue] = q.Messages + old
			f.Queues[i].In = rate(q.Messages+old, seconds)
		}
	}
	before := map[[2]string]int64{}
	for _, g := range last.Groups {
		before[[2]string{g.Queue, g.Group}] = g.Behind
	}
	for i, g := range f.Groups {
		old, known := before[[2]string{g.Queue, g.Group}]
		if in, also := grown[g.Queue]; known && also && !g.Approximate {
			f.Groups[i].Done = rate(in-g.Behind+old, seconds)
		}
	}
}

func rate(n int64, seconds float64) *float64 {
	r := max(float64(n)/seconds, 0)
	return &r
}

func (f *snapshot) sort() {
	slices.SortFunc(f.Queues, func(a, b topQueue) int {
		return cmp.Or(cmp.Compare(b.Pending, a.Pending), cmp.Compare(a.Queue, b.Queue))
	})
	slices.SortFunc(f.Groups, func(a, b topGroup) int {
		return cmp.Or(cmp.Compare(b.Behind, a.Behind), cmp.Compare(a.Queue, b.Queue), cmp.Compare(a.Group, b.Group))
	})
}

// show redraws the screen on a terminal and appends otherwise.
func (f *snapshot) show(out io.Writer, format term.Format, live bool) error {
	switch {
	case live:
		return f.draw(out)
	case format == "table":
		if err := f.table(len(f.Queues), len(f.Groups)).Write(out); err != nil {
			return err
		}
		return term.WriteAll(out, []byte("\n"))
	case format == "ndjson":
		return term.WriteJSON(out, f, "")
	case format == "yaml":
		if err := term.WriteAll(out, []byte("---\n")); err != nil {
			return err
		}
		return term.WriteYAML(out, f)
	}
	return term.WriteJSON(out, f, "  ")
}

// draw fits the snapshot to the screen. Queues may use at least half of it.
func (f *snapshot) draw(out io.Writer) error {
	width, height := 120, 40
	if file, ok := out.(*os.File); ok {
		if w, h, err := xterm.GetSize(int(file.Fd())); err == nil && w > 0 && h > 0 {
			width, height = w, h
		}
	}
	room := max(height-5, 2) // the title, two headers and a line before each
	queues := min(len(f.Queues), max(room/2, room-len(f.Groups)))
	var text bytes.Buffer
	if err := f.table(queues, min(len(f.Groups), room-queues)).Write(&text); err != nil {
		return err
	}
	return drawLines(out, strings.Split(strings.TrimRight(text.String(), "\n"), "\n"), width, height)
}

func drawLines(out io.Writer, lines []string, width, height int) error {
	var screen bytes.Buffer
	screen.WriteString("\x1b[H")
	for i, line := range lines[:min(len(lines), height)] {
		if i > 0 {
			screen.WriteByte('\n')
		}
		screen.WriteString(term.OneLine(line, width) + "\x1b[K")
	}
	screen.WriteString("\x1b[J")
	return term.WriteAll(out, screen.Bytes())
}

func drawError(out io.Writer, text string) error {
	return term.WriteAll(out, []byte("\x1b[H"+term.OneLine("no response: "+text, 100)+"\x1b[K"))
}

func (f *snapshot) table(queues, groups int) term.Table {
	var pending, lag int64
	for _, q := range f.Queues {
		pending += q.Pending
	}
	for _, g := range f.Groups {
		lag = max(lag, g.LagSeconds)
	}
	t := term.Lines(fmt.Sprintf("%s  %s, %s pending, %s, longest lag %s", f.At.Format("15:04:05Z"),
		term.Count(int64(len(f.Queues)), "queue"), humanize.Comma(pending), term.Count(int64(len(f.Groups)), "group"), durationCell(&lag)), "")
	t.Rows = append(t.Rows, []string{"QUEUE", "PARTITIONS", "MESSAGES", "PENDING", "PROCESSING", "IN/S", "SIZE", "HELD BY"})
	for _, q := range f.Queues[:queues] {
		pending, processing := unknown, unknown
		if q.Counted {
			pending, processing = approximateCell(humanize.Comma(q.Pending), q.Approximate), humanize.Comma(q.Processing)
		}
		t.Rows = append(t.Rows, []string{queueCell(term.OneLine(q.Queue, 40), q.PausedAt), humanize.Comma(q.Partitions), humanize.Comma(q.Messages), pending,
			processing, perSecond(q.In), sizeCell(q.SizeBytes), q.heldByCell()})
	}
	t.Rows = append(t.Rows, []string{""}, []string{"GROUP", "QUEUE", "STATE", "PENDING", "LAG", "PARTITIONS BEHIND", "DONE/S"})
	for _, g := range f.Groups[:groups] {
		t.Rows = append(t.Rows, []string{term.OneLine(g.Group, 40), term.OneLine(g.Queue, 40), groupStateCell(g.GroupState),
			approximateCell(humanize.Comma(g.Behind), g.Approximate), durationCell(&g.LagSeconds), humanize.Comma(g.Partitions), perSecond(g.Done)})
	}
	return t
}

func perSecond(rate *float64) string {
	if rate == nil {
		return "-"
	}
	return strconv.FormatFloat(*rate, 'f', 1, 64)
}
