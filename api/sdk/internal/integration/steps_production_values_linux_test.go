package integration

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
	"regent.local/regent/db/dberr"
)

// documentValues has the values that a document has accepted, and the items of a reader that resumes at each fault.
type documentValues struct {
	accepted []any
	items    []wire.EmittedItem
}

// narratedWork emits the number of its run before and after the work, and returns that number.
func narratedWork(name string) op {
	return ask("run of "+name, func(run int) []op { return []op{emit(run), work(name), emit(run), value(run)} })
}

// sendNote sends a document its next value, unless it has closed its mailbox.
func (p *production) sendNote(document string) {
	values := p.values[document]
	note := float64(len(values.accepted))
	_, err := p.db.Pool.Exec(p.Context(), `SELECT queen.send_to_job_v1($1, to_json($2::integer))`, p.scriptOf(document).storedAs, int(note))
	if err == nil {
		values.accepted = append(values.accepted, note)
	} else {
		require.Equal(p, "QN409", dberr.From(err).Code, "%v", err)
	}
}

// readOn returns the items of a reader after it has read those that follow.
func (p *production) readOn(document string, items []wire.EmittedItem) []wire.EmittedItem {
	var page wire.EmittedPage
	text := p.query(`SELECT queen.read_emitted_v1($1, $2)::text`, p.scriptOf(document).storedAs, lastCursor(items))[0]
	require.NoError(p, json.Unmarshal([]byte(text), &page))
	return append(items, page.Items...)
}

// visitDocuments sends a value to each of the latest documents, and reads what it has emitted.
func (p *production) visitDocuments(n int) {
	for _, document := range p.documents[max(len(p.documents)-n, 0):] {
		p.sendNote(document)
		p.values[document].items = p.readOn(document, p.values[document].items)
	}
}

// checkValues requires that all runs of a document have got the same values, which are the accepted ones, and that its readers
// show those of the runs that were recorded.
func (p *production) checkValues() {
	var accepted, retractions int
	for _, document := range p.documents {
		s, values := p.scriptOf(document), p.values[document]
		for _, note := range s.valuesOf("note") {
			require.Equal(p, values.accepted[0], note, document)
		}
		require.NotEmpty(p, s.valuesOf("late"), document)
		for _, late := range s.valuesOf("late") {
			require.Equal(p, values.accepted[1:], late, document)
		}
		want := map[string][]string{}
		for _, step := range []string{"reserve", "charge", "crawl", "publish"} {
			want[step] = slices.Repeat([]string{fmt.Sprint(s.valuesOf(step)[0])}, 2)
		}
		items := p.readOn(document, values.items)
		require.Equal(p, want, valuesByStep(afterRetractions(items)), "the reader of %s that has resumed", document)
		require.Equal(p, want, valuesByStep(afterRetractions(p.readOn(document, nil))), "a new reader of %s", document)
		accepted += len(values.accepted)
		retractions += len(filter(items, func(item wire.EmittedItem) bool { return item.Retracted }))
	}
	p.Logf("the documents accepted %d values, and their readers got %d retractions", accepted, retractions)
}
