package integration

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
)

// cancelTime is how long a worker may take to cancel a call.
const cancelTime = 5 * time.Second

// A plannedCancel says when a message is canceled: "before" the workers start, while it is "waiting" behind the call of
// its predecessor, while it is "running", or in a "back-off". Via is "http", or how its transaction ends: "commit" or
// "rollback".
type plannedCancel struct{ When, Via string }

// A cancellation has answered with a state, and its transaction has ended at done.
type cancellation struct {
	plannedCancel
	state                     string
	requested, answered, done moment
}

// effective reports whether the cancellation has committed, and found the job unfinished.
func (c *cancellation) effective() bool {
	return c != nil && c.Via != "rollback" && strings.HasPrefix(c.state, "cancel")
}

// jobStatus is what the server reports about a job at the end.
type jobStatus struct{ state, output string }

// cancel gives n random messages a cancellation, and a script that lets it come at the planned time.
func (d *draw) cancel(n int, when ...string) {
	for i := range n {
		m, c := 1+d.random.IntN(d.size()-1), plannedCancel{when[i%len(when)], pick(d, "http", "http", "commit", "rollback")}
		if i < len(when) && c.Via == "rollback" {
			c.Via = "commit" // each time comes at least once with an effect
		}
		switch d.Cancels[m] = c; {
		case c.When == "waiting":
			d.Scripts[m-1] = "wait:2500|"
		case c.When == "running" && c.Via == "rollback":
			d.Scripts[m] = "wait:2500|"
		case c.When == "running":
			d.Scripts[m] = "wait:8000|"
		case c.When == "back-off":
			d.Scripts[m] = "later|"
		}
	}
}

// controlJobs makes the cancellations whose time has come, and ends the back-offs of an hour that no cancellation ends.
func (d *driver) controlJobs() {
	for n, c := range d.Cancels {
		due := c.When == "before" || slices.ContainsFunc(d.calls, func(o *call) bool {
			if c.When == "waiting" {
				return slices.Contains(o.messages, n-1)
			}
			return slices.Contains(o.messages, n) && (c.When == "running" || o.end+popWait < d.latest)
		})
		if due && d.cancellations[n] == nil && d.pushed[n] > 0 {
			d.cancel(n, c.Via)
		}
	}
	for _, c := range filter(d.calls, func(c *call) bool { return c.did("later") && c.end+popWait < d.latest }) {
		for _, n := range d.inBackoff(c) {
			if slices.Contains(d.unfinished, n) && !d.cancellations[n].effective() && d.latest-d.retried[n] > popWait {
				d.log.add(event{Kind: "retry", Messages: []int{n}})
				d.sql.query(`SELECT state FROM queen.retry_job_v1($1)`, d.reference(n))
				d.readLog()
			}
		}
	}
}

// inBackoff returns the messages whose retry ends the back-off of a call. If its message is canceled in a conflating group,
// those that it has replaced keep the back-off, which lasts until the partition's next call.
func (d *driver) inBackoff(c *call) []int {
	n := c.messages[0]
	if !d.Options.Conflation || !d.cancellations[n].effective() || slices.ContainsFunc(d.calls, func(o *call) bool {
		return o.start > c.end && d.partitionOf(o.messages[0]) == d.partitionOf(n)
	}) {
		return c.messages
	}
	return d.all()[n-n%d.PerPartition : n]
}

func (d *driver) reference(n int) string {
	partition, id := d.plan.pushedAs(n)
	return d.sql.query(`SELECT queen.reference_v1('q', $1, $2)`, partition, id)[0]
}

func (d *driver) cancel(n int, via string) {
	log := func(kind, state string) { d.log.add(event{Kind: kind, Messages: []int{n}, Text: state}) }
	var job struct{ State string }
	reference := d.reference(n)
	log("cancel", "")
	if via == "http" {
		d.request(http.MethodPost, "/api/v1/jobs/"+reference+"/cancel", &job)
		log("answer", job.State)
	} else {
		tx := must(d.sql.db.Pool.Begin(d.Context()))
		defer tx.Rollback(d.Context())
		require.NoError(d, tx.QueryRow(d.Context(), d.sql.inGroup(`SELECT state FROM queen.cancel_job_v1($1, 'g')`), reference).Scan(&job.State))
		log("answer", job.State)
		time.Sleep(tickInterval / 2)
		if via == "commit" {
			require.NoError(d, tx.Commit(d.Context()))
		} else {
			log("rollback", "")
			defer d.readLog()
			return
		}
	}
	log("commit", "")
	d.readLog()
}

// seek moves the group to the end of a partition.
func (d *driver) seek(partition int) {
	name, _ := d.plan.names(partition * d.PerPartition)
	d.log.add(event{Kind: "seek", Messages: []int{partition * d.PerPartition}})
	d.sql.query(`SELECT queen.seek_consumer_group_v1('q', 'g', true, p_partition => $1)::text`, name)
	d.poll()
}

func (d *driver) readStatuses() {
	var partitions, ids []string
	for n := range d.size() {
		partition, id := d.plan.pushedAs(n)
		partitions, ids = append(partitions, partition), append(ids, id)
	}
	for _, row := range d.sql.query(`SELECT concat(j.state, ' ', j.output) FROM unnest($1::text[], $2::text[]) WITH ORDINALITY u (p, id, n),
		queen.get_job_v1(queen.reference_v1('q', u.p, u.id), 'g') j ORDER BY u.n`, partitions, ids) {
		state, output, _ := strings.Cut(row, " ")
		d.statuses = append(d.statuses, jobStatus{state, output})
	}
}

// addJobEvent is the part of add for the driver's calls about single jobs and partitions.
func (h *history) addJobEvent(e event, n int) {
	switch c := h.cancellations[n]; e.Kind {
	case "cancel":
		h.cancellations[n] = &cancellation{h.Cancels[n], "", h.latest, never, never}
	case "answer":
		c.state, c.answered = e.Text, h.latest
	case "commit", "rollback":
		c.done = h.latest
	case "retry":
		h.retried[n] = h.latest
		h.retries = append(h.retries, step{message: n, at: h.latest})
	case "seek":
		h.seeks = append(h.seeks, step{message: n, at: h.latest})
	}
}

// sought returns when a seek may first have passed a message and ended its lease.
func (h *history) sought(n int) moment {
	for _, s := range h.seeks {
		if h.partitionOf(s.message) == h.partitionOf(n) {
			return s.at
		}
	}
	return never
}

// dropped returns from when a message may be finished without a call.
func (h *history) dropped(n int) moment {
	if c := h.cancellations[n]; c.effective() {
		return min(c.requested, h.sought(n))
	}
	return h.sought(n)
}

// checkCancellations: after the answer canceled, no call starts. After canceling, the worker cancels the message within
// five seconds, and it is neither retried nor dead-lettered.
func checkCancellations(h *history, report reporter) {
	for n, cancel := range h.cancellations {
		calls := filter(h.callsOf(n), func(c *call) bool { return h.sought(n) == never })
		for i, c := range calls {
			waited := c.first("wait:8000").at
			switch {
			case h.startedInStall(c):
			case cancel.state == "canceled" && c.start > cancel.answered && (cancel.effective() || c.start < cancel.done):
				report("%v started after the answer canceled at %v", c, cancel.answered)
			case !cancel.effective():
			case h.elapsed(cancel.done, c.start) > cancelTime, waited != never && h.elapsed(max(cancel.done, waited), min(c.end, h.expired(c))) > cancelTime:
				report("%v was not canceled within five seconds of %v", c, cancel.done)
			case i > 0 && calls[i-1].finished && min(calls[i-1].end, h.expired(calls[i-1])) > cancel.done && !h.mayHaveTimedOut(calls[i-1], never):
				report("%v is a retry after the cancellation at %v", c, cancel.done)
			}
		}
		if _, dead := h.deadLetters[n]; dead && cancel.effective() {
			report("message %d is a dead letter after the answer %s", n, cancel.state)
		}
	}
}

// checkInterruptions: a call is canceled only by a stop, its timeout, or the cancellation of one of its messages.
func checkInterruptions(h *history, report reporter) {
	for _, c := range filter(h.calls, func(c *call) bool { return c.err != "" && len(c.steps) > 0 }) {
		canceled := slices.ContainsFunc(c.messages, func(n int) bool { return h.cancellations[n].effective() })
		if strings.HasPrefix(c.steps[len(c.steps)-1].name, "wait:") && !canceled && c.end < h.stopping(c.process) && !h.mayHaveTimedOut(c, never) {
			report("%v ended with %q, but none of its messages was canceled", c, c.err)
		}
	}
}

// checkRetries: a back-off of an hour ends only when the message is retried. The driver checks that it does end then.
func checkRetries(h *history, report reporter) {
	for _, c := range h.calls {
		if !c.did("later") || h.mayHaveTimedOut(c, never) || h.stopping(c.process) != never && c.end > h.stopping(c.process) ||
			h.lost(c) || c.did("ack", "commit") || slices.ContainsFunc(c.messages, func(n int) bool { return h.dropped(n) != never }) {
			continue
		}
		for _, next := range filter(h.callsOf(c.messages[0]), func(o *call) bool { return o.start > c.end }) {
			if !slices.ContainsFunc(h.retries, func(s step) bool { return s.message == c.messages[0] && s.at < next.start }) {
				report("%v did not wait for the back-off of %v", next, c)
			}
		}
	}
}

// checkPriorities: no message starts while one of higher priority has been ready for a second. A message at a limit of
// its partition is not ready.
func checkPriorities(h *history, report reporter) {
	for _, p := range periods(h, func(c controls) bool { return h.Priorities && c.PartitionConcurrency == 0 && c.PartitionRate == rate{} }) {
		for _, c := range p.calls(h) {
			from := h.before(c.start, time.Second)
			for n := (h.partitionOf(c.messages[0]) + 1) * h.PerPartition; n < h.size() && !h.recovering(from, c.start); n++ {
				// A message is not ready during its back-off, nor while it waits in a worker that has leased it ahead.
				waits := slices.ContainsFunc(h.callsOf(n), func(o *call) bool {
					return h.elapsed(o.end, from) < longestWait && h.elapsed(c.start, o.start) < 700*time.Millisecond
				})
				if !waits && h.ready(n, from) {
					report("%v started although message %d had been ready since %v", c, n, from.Round(time.Millisecond))
				}
			}
		}
	}
}

// sharesResult reports whether a job has the state and output of a later one that conflation has delivered in its place.
func (h *history) sharesResult(n int) bool {
	for later := n + 1; h.Options.Conflation && later < len(h.statuses) && h.partitionOf(later) == h.partitionOf(n); later++ {
		if _, dead := h.deadLetters[later]; h.statuses[later] == h.statuses[n] && (dead || len(h.callsOf(later)) > 0) {
			return true
		}
	}
	return false
}

// checkStatuses: the final state of each job is what its calls, its cancellation and the seeks explain.
func checkStatuses(h *history, report reporter) {
	for n, status := range h.statuses {
		_, dead := h.deadLetters[n]
		acknowledged := h.effects[n] > 0 || h.sought(n) == never && slices.ContainsFunc(h.callsOf(n), func(c *call) bool {
			return c.succeeded() && !h.mayHaveTimedOut(c, never) && !h.lost(c)
		})
		explained := map[string]bool{
			"dead_letter": dead,
			"completed":   !dead && (h.handled(n, never) || h.Options.Conflation),
			"canceled":    !dead && h.dropped(n) != never && !acknowledged,
		}
		if !explained[status.state] && !h.sharesResult(n) {
			report("message %d ended as %s after the calls %v (dead letter: %t, cancellation: %+v)", n, status.state, h.callsOf(n), dead, h.cancellations[n])
		}
	}
}

// checkOutputs: a job has the output that was stored last, or one whose call did not learn the result.
func checkOutputs(h *history, report reporter) {
	for n, status := range h.statuses {
		possible := []string{""}
		for _, c := range h.callsOf(n) {
			for _, s := range filter(c.steps, func(s step) bool { return s.message == n }) {
				if value, ok := strings.CutPrefix(s.name, "output:"); ok {
					possible = append(possible, value)
				} else if s.name == "stored" {
					possible = possible[len(possible)-1:]
				} else if s.name == "ack" && h.effects[n] > 0 {
					possible = []string{fmt.Sprint(n)}
				}
			}
		}
		if !slices.Contains(possible, status.output) && !h.sharesResult(n) {
			report("message %d has the output %q instead of one of %q", n, status.output, possible)
		}
	}
}
