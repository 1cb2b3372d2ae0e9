package console

import (
	"cmp"
	"net/url"
	"strconv"
	"time"

	"regent.local/regent/api/console/internal/ui"
)

// pageRows is the number of rows that a list shows at a time, and pageSize the same as a parameter.
const pageRows = 50

var pageSize = strconv.Itoa(pageRows)

// listQuery returns the API parameters for the current page of a list with the named filters.
func (r *request) listQuery(filters ...string) url.Values {
	return with(r.filters(append(filters, "after")...), "limit", pageSize)
}

// pager returns the footer of a list. next is the API's cursor for the following page.
func (r *request) pager(note, next string, controls ...ui.Node) ui.Node {
	if r.query.Get("after") != "" {
		controls = append(controls, ui.LinkButton(r.here(), "First page"))
	}
	if next != "" {
		controls = append(controls, ui.LinkButton(r.here("after", next), "Next page"))
	}
	return ui.Footer(note, controls...)
}

// sorting is the order of a list. Names ascend, and everything else shows the highest value first.
type sorting struct {
	r   *request
	key string
}

func (r *request) sorting(fallback string) sorting {
	return sorting{r, cmp.Or(r.query.Get("sort"), fallback)}
}

// by makes a column sort the list.
func (s sorting) by(key string, column ui.Column) ui.Column {
	column.SortURL = s.r.here("sort", key)
	switch {
	case key != s.key:
	case key == "name":
		column.Order = "ascending"
	default:
		column.Order = "descending"
	}
	return column
}

// unsorted takes the place of by in a table that cannot be sorted.
func unsorted(_ string, column ui.Column) ui.Column { return column }

// field returns an input for a query parameter.
func (r *request) field(name, label, placeholder string) ui.Field {
	return ui.Field{Name: name, Label: label, Placeholder: placeholder, Value: r.query.Get(name)}
}

// quickFilter returns a filter form with one field, which keeps the other parameters of the page.
func (r *request) quickFilter(name, label string) ui.Node {
	field, kept := r.field(name, label, label), with(r.query)
	field.HideLabel = true
	kept.Del(name)
	kept.Del("after")
	return ui.Filter("Filter", kept, field)
}

// emptyList offers to clear the named filters if any is set, and returns unfiltered otherwise.
func (r *request) emptyList(unfiltered ui.Node, filters ...string) ui.Node {
	filters = append(filters, "after")
	if len(r.filters(filters...)) == 0 {
		return unfiltered
	}
	cleared := with(r.query)
	for _, name := range append(filters, "panel") {
		cleared.Del(name)
	}
	return ui.Empty("Nothing matches this filter", "", ui.LinkButton(withQuery(r.name, cleared), "Clear filter"))
}

// countedAt states the age of stored counts.
func countedAt(at *time.Time) string {
	if at == nil {
		return "Not counted yet."
	}
	return "Counted " + ui.Relative(*at) + ", at " + at.UTC().Format(time.TimeOnly) + " UTC."
}

// earlier returns the earlier of two times, ignoring nil.
func earlier(a, b *time.Time) *time.Time {
	if a == nil || b != nil && b.Before(*a) {
		return b
	}
	return a
}

// orZero returns the value of a pointer, or the zero value for nil.
func orZero[T any](pointer *T) (value T) {
	if pointer != nil {
		value = *pointer
	}
	return value
}

// counted returns value, or a dash if the statistics do not include its subject yet.
func counted(at *time.Time, value ui.Node) ui.Node {
	return ui.Optional(at, func(time.Time) ui.Node { return value })
}

// maxPolledRows is the number of rows up to which a panel that scans them is refreshed.
const maxPolledRows = 1000

// liveIfSmall returns a footer note and a marker for a panel that scans the given number of rows.
func liveIfSmall(rows int64) (note string, marker ui.Node) {
	if rows > maxPolledRows {
		return " As of " + ui.UTC(time.Now()) + "; reload to update.", nil
	}
	return "", ui.KeepLive()
}

// maxPartitions returns the number of partitions after which a count or a sorted list stops, so that it does not time
// out on a backlog. The API checks a value from the URL.
func (r *request) maxPartitions() string { return cmp.Or(r.query.Get("maxPartitions"), "10000") }

// partialNotice says what follows from a result that stopped at maxPartitions, and offers to raise that.
func (r *request) partialNotice(consequence string) ui.Node {
	limit, _ := strconv.Atoi(r.maxPartitions()) // the API has accepted it
	return ui.Join(ui.Notice(ui.Warning, "Only about "+ui.Plural(limit, "partition")+" were examined, so "+consequence+"."),
		ui.Footer("More take longer, and load the database.", ui.LinkButton(r.here("maxPartitions", strconv.Itoa(10*limit)), "Examine "+ui.Plural(10*limit, "partition"))))
}

// tableOfScan shows the partitions that a scan has found, or ifEmpty if it was complete and has found none.
func tableOfScan(table *ui.Table, partial bool, ifEmpty string) ui.Node {
	if partial {
		return ui.Join(ui.Notice(ui.Warning, "The queue has too many unfinished partitions to examine all, so this list may be incomplete."), table.Or(nil))
	}
	return table.Or(ui.Paragraph(ifEmpty))
}
