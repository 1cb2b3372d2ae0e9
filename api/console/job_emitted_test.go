package console_test

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func (r run) emit(step string, number int, values ...any) {
	r.t.Helper()
	r.call("emitted", object{"batches": []object{{"partitionId": r.message.PartitionID, "offset": r.message.Offset, "leaseId": r.message.LeaseID,
		"step": step, "run": number, "batch": 0, "values": values}}})
}

func TestJobPageShowsItsLatestEmittedValues(t *testing.T) {
	s := newSite(t)
	r, address := s.start("agent")
	panel := address + "&panel=emitted"
	require.Contains(t, s.get(panel).Body.String(), "data-absent")

	r.emit("plan", 1, markup, object{"n": 1})
	r.emit("answer", 1, "old")
	r.emit("answer", 2, "new")
	page := s.get(panel)
	require.Regexp(t, `^\s*plan: .*marquee id=x.* plan: {"n":1} answer: new\s*$`, page.text())
	require.NotContains(t, page.Body.String(), "<marquee")
	require.Contains(t, page.Body.String(), "data-following")

	numbers := make([]any, 1000)
	for i := range numbers {
		numbers[i] = i
	}
	r.emit("count", 1, numbers...)
	r.ack(object{"status": "completed"})
	page = s.get(panel)
	require.Regexp(t, `count: 999 Earlier values .* regent job emitted`, page.text())
	require.NotContains(t, page.text(), "plan:")
	require.NotRegexp(t, "data-following|data-live", page.Body.String())
}

func TestJobPageFollowsTheValuesOfAJobThatWaits(t *testing.T) {
	s := newSite(t)
	r, address := s.start("agent")
	r.emit("plan", 1, "first")
	r.ack(object{"status": "retry", "retryAfterMs": 3_600_000})
	require.Contains(t, s.get(address+"&panel=emitted").Body.String(), "data-following")
}
