package cli

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"regent.local/regent/cmd/internal/term"
)

// unknown stands in a table for a value that has not been counted or does not apply.
const unknown = "-"

func number(n *int64) string {
	if n == nil {
		return unknown
	}
	return humanize.Comma(*n)
}

func sizeCell(bytes *int64) string {
	if bytes == nil {
		return unknown
	}
	return term.FormatSize(*bytes)
}

func durationCell(seconds *int64) string {
	if seconds == nil {
		return unknown
	}
	return (time.Duration(*seconds) * time.Second).String()
}

// groupStateCell spells a group's state as the console does. SQL defines the states.
func groupStateCell(state string) string {
	if state == "" {
		return unknown
	}
	return strings.ToUpper(state[:1]) + strings.ReplaceAll(state[1:], "_", " ")
}

// hold names the group that keeps completedRetentionSeconds from deleting a queue's messages.
type hold struct {
	HeldBy       *string `json:"heldBy"`
	HeldMessages int64   `json:"heldMessages"`
}

func (h hold) heldByCell() string {
	if h.HeldBy == nil {
		return unknown
	}
	return fmt.Sprintf("%s (%s)", term.OneLine(*h.HeldBy, 40), humanize.Comma(h.HeldMessages))
}

// wholeLine is a width at which a value is in effect not shortened.
const wholeLine = 1 << 20

// addColumn appends a column, unless it is empty in every row.
func addColumn(t *term.Table, title string, cell func(row int) string) {
	cells := make([]string, len(t.Rows))
	for i := range cells {
		cells[i] = cell(i)
	}
	if cmp.Or(cells...) == "" {
		return
	}
	t.Header = append(t.Header, title)
	for i := range cells {
		t.Rows[i] = append(t.Rows[i], cmp.Or(cells[i], unknown))
	}
}

// queueCell names a queue and says whether it is paused.
func queueCell(name string, pausedAt *time.Time) string {
	if pausedAt != nil {
		return name + " (paused)"
	}
	return name
}

// approximateCell marks a count that is from the last statistics refresh, because its queue is too large to count.
func approximateCell(cell string, approximate bool) string {
	if approximate {
		return "~" + cell
	}
	return cell
}
