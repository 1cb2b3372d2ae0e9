package cli

import (
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

// sortsByTime reports whether a list of jobs begins with the newest. A cursor continues in the order that it came from.
func sortsByTime(sort, after string, format term.Format) (bool, error) {
	switch {
	case sort == "newest" || sort == "queue":
		return sort == "newest", nil
	case sort != "":
		return false, errors.New("--sort must be newest or queue")
	case after != "":
		return strings.HasPrefix(after, base64.RawURLEncoding.EncodeToString([]byte(`["newest"`))), nil
	}
	return format == "table", nil
}

// jobListTable fits 120 columns unless the ids are longer than generated ones. They stay whole, because regent job status takes them.
func jobListTable(jobs []wire.FoundJob) term.Table {
	const width, gap, maxName, minDetail = 120, 2, 28, 16
	table := term.Table{Header: []string{"TASK", "STATE", "AGE", "ATTEMPTS", "ID"}}
	for _, job := range jobs {
		name, attempts := job.Task, unknown
		if group := namedGroup(job); group != "" {
			name += " (" + group + ")"
		}
		if job.Attempts != nil {
			attempts = fmt.Sprint(*job.Attempts)
		}
		table.Rows = append(table.Rows, []string{endOf(name, maxName), stateWord(job.Job), shortAge(job.CreatedAt), attempts,
			term.OneLine(job.TransactionID, wholeLine)})
	}
	left := width
	for i, title := range table.Header {
		widest := len(title)
		for _, row := range table.Rows {
			widest = max(widest, utf8.RuneCountInString(row[i]))
		}
		left -= widest + gap
	}
	addColumn(&table, "ERROR OR PAYLOAD", func(i int) string { return textCell(jobDetail(jobs[i]), max(left, minDetail)) })
	return table
}

func jobDetail(job wire.FoundJob) string {
	switch {
	case job.LastError != nil && !job.Postponed && slices.Contains([]string{"retrying", "dead_letter"}, job.State):
		return *job.LastError
	case job.IsEncrypted && job.PayloadPreview == nil:
		return "(encrypted)"
	}
	// The first column has the name of a Django task already.
	return strings.Replace(client.Deref(job.PayloadPreview), `"task":"`+job.Task+`",`, "", 1)
}

// stateWord returns a state as people read it. JSON has the members of the HTTP API instead.
func stateWord(job wire.Job) string {
	if job.Postponed {
		return "postponed"
	}
	return job.State
}

// endOf shortens a name at its beginning, which dotted paths share.
func endOf(name string, width int) string {
	runes := []rune(term.OneLine(name, wholeLine))
	if len(runes) <= width {
		return string(runes)
	}
	return "…" + string(runes[len(runes)-width+1:])
}

// shortAge returns the time since an event in one unit.
func shortAge(at *time.Time) string {
	if at == nil {
		return unknown
	}
	switch age := max(time.Since(*at), 0); {
	case age < 2*time.Minute:
		return fmt.Sprintf("%.0fs", age.Seconds())
	case age < 2*time.Hour:
		return fmt.Sprintf("%.0fm", age.Minutes())
	case age < 48*time.Hour:
		return fmt.Sprintf("%.0fh", age.Hours())
	default:
		return fmt.Sprintf("%.0fd", age.Hours()/24)
	}
}
