package integration

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// The times that all plans share.
const (
	tickInterval = 50 * time.Millisecond
	popWait      = 200 * time.Millisecond
	leaseTime    = 3 * time.Second
	gracePeriod  = 200 * time.Millisecond
	workerWait   = 15 * time.Second // for the worker of an expired last attempt
	callTimeout  = time.Second      // in the plans that have one
)

func millis(n int) time.Duration { return time.Duration(n) * time.Millisecond }

// A plan is everything that a seed decides. It is the same in every language.
type plan struct {
	modelConfig
	Theme            string
	Servers, Workers int
	// Partition i has the messages from i*PerPartition, which are numbered from 0.
	Partitions, PerPartition  int
	RetryLimit, MaxDeliveries int
	// Scripts has the behavior of some messages. The others behave as Usual says.
	Usual    string
	Scripts  map[int]string
	Controls controls              `json:",omitzero"`
	Cancels  map[int]plannedCancel `json:",omitempty"`
	// Priorities gives three partitions the priorities low, normal and high. The action "push high" fills the last.
	Priorities bool `json:",omitzero"`
	// Actions happen in this order, each after some more messages have started.
	Actions []action
	// AfterHang is the action while handlers hang, if any.
	AfterHang action `json:",omitzero"`
}

// controls are the settings that can change during a run.
type controls struct {
	Unordered                bool
	GroupPaused, QueuePaused bool
	MaxConcurrency           int
	Rate                     rate
	PartitionConcurrency     int
	PartitionRate            rate
}

type rate struct {
	Messages   int `json:"messages"`
	PerSeconds int `json:"perSeconds"`
}

func (r rate) String() string { return fmt.Sprintf("%d/%ds", r.Messages, r.PerSeconds) }

func (r rate) refill(d time.Duration) float64 {
	return d.Seconds() * float64(r.Messages) / float64(r.PerSeconds)
}

// hourly reports whether the refill is so slow that the limit gives an exact number of calls.
func (r rate) hourly() bool { return r.PerSeconds == 3600 }

// An action is "pause group", "pause queue", "limit concurrency", "limit rate", "limit partitions",
// "switch order", "seek", "push high", "outage", "stop" or "kill".
type action struct {
	Do   string
	N    int  // the concurrency, or which worker or partition
	Rate rate `json:",omitzero"`
}

// behaviors are the scripts that any plan can have. A bar separates the calls of a message; task lists the steps.
var behaviors = []string{
	"sleep:400", "wait:1500|", "sleep:2000|",
	"fail|", "fail|fail|", "fail", "dead", "exit|", "postpone|", "postpone|fail|postpone|",
	"ack acked", "ack acked fail", "ack acked sleep:400", "fail|ack acked", "commit acked", "commit acked fail",
	"crash|", "ack acked crash", "sleep:100 crash", "hang|", "hang",
	"later|", "output:1 stored", "output:1 stored fail|output:2 stored", "output:1 stored crash|",
}

// A theme changes a random plan so that it is certain to put one promise to the test.
type theme struct {
	name  string
	apply func(*draw)
}

var themes = []theme{
	{"failures under an hourly limit", func(d *draw) {
		d.shape(d.pick(1, 3), 90, d.pick(20, 100))
		d.Controls.Rate = rate{d.pick(40, 60), 3600}
		d.scatter(3, "fail|", "postpone|", "sleep:700", "fail")
		d.Scripts[1], d.Scripts[31], d.Scripts[61] = "fail|", "fail|", "fail|"
	}},
	{"handlers that block under a rate limit", func(d *draw) {
		d.shape(2, 120, 100)
		d.Batches, d.Usual, d.Controls.Rate = false, "", rate{45, 3}
		d.Options.Concurrency = d.pick(1, 2)
		d.Scripts[0], d.Scripts[60] = "sleep:3000|", "sleep:3000|"
	}},
	{"a pause during long batches", func(d *draw) {
		d.longBatches()
		d.Actions = []action{{Do: pick(d, "pause group", "pause queue")}}
	}},
	{"a lower limit during long batches", func(d *draw) {
		d.longBatches()
		d.Controls.MaxConcurrency = d.pick(0, 8)
		d.Actions = []action{{Do: "limit concurrency", N: d.pick(2, 3)}}
	}},
	{"a new rate limit during long batches", func(d *draw) {
		d.longBatches()
		d.Controls.Rate = pick(d, rate{}, rate{1000, 1})
		d.Actions = []action{{Do: "limit rate", Rate: rate{10, 3600}}}
	}},
	{"a crash beside harmless calls", func(d *draw) {
		d.shape(6, d.pick(6, 12), d.pick(1, 100))
		d.Workers, d.Options.Concurrency, d.MaxDeliveries = 1, 6/d.Consumers, d.pick(1, 2, 3)
		d.Usual, d.Scripts[0] = "sleep:600", "sleep:200 crash"
	}},
	{"a hanging call in every slot", func(d *draw) {
		d.hangInEverySlot()
		d.AfterHang = action{Do: "stop"}
	}},
	{"hanging calls that are released", func(d *draw) {
		d.hangInEverySlot()
		d.Options.ReleaseAbandoned = true
	}},
	{"too many hanging calls", func(d *draw) {
		d.hangInEverySlot()
		d.Options.MaxAbandoned = d.Options.Concurrency
	}},
	{"own acks and exits", func(d *draw) {
		d.shape(4, 40, 20)
		d.Scripts[9], d.Scripts[12], d.Scripts[25], d.Scripts[35] = "ack acked fail", "ack acked", "commit acked", "exit"
		d.RetryLimit = 1
	}},
	{"slow and failing jobs beside a free handler", func(d *draw) {
		d.shape(d.pick(1, 2), 60, d.pick(20, 100))
		d.Controls.Unordered, d.Batches, d.Usual = true, false, "sleep:5"
		d.Workers, d.Consumers, d.Options.Concurrency = 2, 1, 2
		d.scatter(6, "fail|", "fail", "postpone|", "ack acked")
		// These fill all slots of one worker, which has leased ahead by then, and leave one slot to the other.
		d.Scripts[20], d.Scripts[21], d.Scripts[22] = "sleep:4000|", "sleep:4000|", "sleep:4000|"
	}},
	{"the order is switched under load", func(d *draw) {
		d.shape(3, 180, d.pick(2, 5))
		d.Usual, d.Consumers, d.Options.Concurrency = "sleep:60", 1, 3
		d.scatter(30, "fail|", "fail|fail|", "fail", "postpone|", "sleep:400", "ack acked", "commit acked fail")
		d.Actions = slices.Repeat([]action{{Do: "switch order"}}, 4)
	}},
	{"more slow backlogs than slots", func(d *draw) {
		d.shape(d.Workers+1, 24*(d.Workers+1), 0)
		d.Batches, d.Usual, d.Consumers, d.Options.Concurrency = false, "sleep:100", 1, 1
		for n := range d.size() {
			if n%d.PerPartition < 4 {
				d.Scripts[n] = "" // each partition begins with quick calls
			}
		}
	}},
	{"conflation with failures, a crash and a pause", func(d *draw) {
		d.shape(3, 45, d.pick(0, 1, 100))
		d.Usual, d.Workers, d.Options.Conflation = "sleep:100", 2, true
		d.scatter(15, "sleep:100 fail|", "sleep:100 fail", "postpone|", "ack acked")
		d.Scripts[0] = "sleep:100 crash|"
		d.Actions = []action{{Do: pick(d, "pause group", "pause queue")}}
	}},
	{"cancellations, retries now and outputs", func(d *draw) {
		d.shape(8, 64, d.pick(4, 100))
		d.Usual, d.Consumers, d.Options.Concurrency, d.RetryLimit = "sleep:5", 1, 8, 1
		d.scatter(12, "fail|", "later|", "ack acked", "output:1 stored fail|output:2 stored", "output:1 stored fail")
		d.cancel(12, "before", "waiting", "running", "back-off")
	}},
	{"handlers that block under the limits of partitions", func(d *draw) {
		d.shape(3, 240, 100)
		d.Batches, d.Usual, d.Workers, d.Consumers, d.Options.Concurrency = false, "", 2, 1, 2
		d.Controls.PartitionRate, d.Controls.PartitionConcurrency = rate{40, 2}, 2
		if !d.Controls.Unordered {
			d.Workers, d.Options.Concurrency = 1, 3
		}
		// The quick calls make a worker read the controls. Its first read would release the long call's lease anyway.
		d.Scripts[0], d.Scripts[160] = "postpone|postpone|postpone|sleep:2000|", "sleep:700|"
		for n := 80; n < 86; n++ {
			d.Scripts[n] = "sleep:200"
		}
		d.Actions = []action{{Do: "seek", N: 2}}
	}},
	{"urgent jobs arrive during a backlog", func(d *draw) {
		d.shape(3, 66, d.pick(2, 4))
		d.Priorities, d.Controls.Unordered = true, true
		d.Usual, d.Workers, d.Consumers, d.Options.Concurrency = "sleep:80", 2, 1, 1
		d.scatter(4, "fail|", "postpone|")
		d.Actions = []action{{Do: "push high"}}
	}},
	{"an outage outlasts the leases", func(d *draw) {
		d.longBatches()
		d.MaxDeliveries = d.pick(0, 3)
		d.scatter(4, "wait:1500|", "sleep:1500 fail|", "sleep:1500 ack acked")
		d.Actions = []action{{Do: "outage"}}
	}},
}

type draw struct {
	plan
	random *rand.Rand
}

func pick[T any](d *draw, values ...T) T { return values[d.random.IntN(len(values))] }
func (d *draw) pick(values ...int) int   { return pick(d, values...) }

// drawPlan returns the plan of a seed. Seeds come in rounds that have one for each theme. The first round has the themes
// as they are, and the second has them on an unordered queue. In later rounds, every other one without themes, the kind
// of queue is random, and so are further controls, behaviors and actions.
func drawPlan(seed uint64) plan {
	if seed > withHolds {
		return drawPlan(seed - withHolds).addHolds()
	} else if seed > onTask {
		return drawPlan(seed - onTask).withTask()
	}
	d := &draw{random: rand.New(rand.NewPCG(seed, 0))}
	d.Servers, d.Workers, d.Consumers, d.Batches = d.pick(1, 2), d.pick(1, 2), d.pick(1, 1, 2), pick(d, false, true)
	d.RetryLimit, d.Usual, d.Scripts = d.pick(1, 2), pick(d, "", "sleep:5", "sleep:30"), map[int]string{}
	d.Cancels = map[int]plannedCancel{}
	d.Options = modelOptions{
		Concurrency: d.pick(1, 2, 4, 8), BackoffMs: 10, WaitMs: int(popWait.Milliseconds()),
		LeaseMs: int(leaseTime.Milliseconds()), GraceMs: int(gracePeriod.Milliseconds()),
	}
	d.shape(d.pick(1, 3, 10, 60), d.pick(60, 120), d.pick(1, 5, 20, 100))
	round, t := roundOf(seed), themes[(seed-1)%uint64(len(themes))]
	d.Controls.Unordered = round == 1 || round > 1 && pick(d, false, true)
	if round < 2 || round%2 == 1 {
		d.Theme = t.name
		t.apply(d)
	}
	if round > 1 {
		d.mix()
	}
	if d.has("hang") {
		d.Options.TimeoutMs = int(callTimeout.Milliseconds())
	}
	if d.has("crash") && d.MaxDeliveries == 0 {
		d.MaxDeliveries = d.pick(1, 2, 4)
	}
	return d.plan
}

// onTask, added to a seed, makes its plan use a task instead of a plain queue.
const onTask = 10_000_000_000

// withTask leaves out what a task does not have: batch handlers, several consumers in a process, seeks and changes of the order.
func (p plan) withTask() plan {
	switch {
	case p.Options.Conflation:
		p.Task, p.Controls.Unordered = latestTask, false
	case p.Controls.Unordered:
		p.Task = unorderedTask
	default:
		p.Task = orderedTask
	}
	p.Batches, p.Consumers, p.Options.Concurrency = false, 1, p.Consumers*p.Options.Concurrency
	p.Actions = slices.DeleteFunc(p.Actions, func(a action) bool { return a.Do == "seek" || a.Do == "switch order" })
	return p
}

func roundOf(seed uint64) uint64 { return (seed - 1) / uint64(len(themes)) }

// mix adds random features to those that the plan has.
func (d *draw) mix() {
	rates := []rate{{20, 1}, {45, 3}, {d.pick(10, 40), 3600}}
	if d.random.IntN(3) == 0 {
		d.Controls.MaxConcurrency = d.pick(1, 2, 5, 32)
	}
	if d.random.IntN(3) == 0 {
		d.Controls.Rate = pick(d, rates...)
	}
	if d.random.IntN(4) == 0 {
		d.Options.TimeoutMs = int(callTimeout.Milliseconds())
	}
	if d.Options.Batch == 100 {
		d.Options.Batch = d.pick(0, 100)
	}
	if d.Theme == "" && d.random.IntN(4) == 0 {
		d.Options.Conflation = true
	}
	if d.random.IntN(4) == 0 {
		d.Controls.PartitionConcurrency, d.Controls.PartitionRate = d.pick(0, 1, 2), pick(d, rate{}, rates[0], rates[1])
	}
	d.scatter(d.pick(2, 4, 6), behaviors...)
	d.cancel(d.pick(0, 2, 6), pick(d, "before", "waiting"), pick(d, "running", "back-off"))
	for range d.pick(0, 1, 2, 3) {
		do := pick(d, "pause group", "pause queue", "limit concurrency", "limit rate", "switch order", "switch order", "stop", "kill",
			"limit partitions", "seek", "outage")
		if d.Priorities && do == "switch order" || do == "seek" && (d.Priorities || d.Options.Conflation) {
			continue // messages are still pushed, which needs an unordered queue and would follow the seek
		}
		d.Actions = append(d.Actions, action{do, d.pick(1, 2), pick(d, rates...)})
	}
	if d.has("hang") {
		d.Options.ReleaseAbandoned, d.Options.MaxAbandoned = pick(d, false, !d.Options.Conflation), d.pick(0, 0, 1, 2)
		d.AfterHang = action{Do: pick(d, "", "stop", "kill"), N: d.pick(1, 2)}
	}
}

// shape sets the size of the backlog. A batch of 0 leaves the option unset.
func (d *draw) shape(partitions, messages, batch int) {
	d.Partitions, d.PerPartition, d.Options.Batch = partitions, messages/partitions, batch
}

// scatter gives n random messages one of the scripts each.
func (d *draw) scatter(n int, scripts ...string) {
	for range n {
		d.Scripts[d.random.IntN(d.size())] = pick(d, scripts...)
	}
}

// longBatches lets the workers lease all messages at once, which is three seconds of work.
func (d *draw) longBatches() {
	d.shape(4, 120, 100)
	d.Batches, d.Usual, d.Options.Concurrency = false, "sleep:100", 4
}

func (d *draw) hangInEverySlot() {
	d.shape(4, 20, d.pick(1, 20))
	d.Workers, d.Consumers, d.Options.Concurrency, d.RetryLimit = 1, 1, 2, 1
	d.Scripts[1], d.Scripts[6], d.Scripts[11] = "hang", "hang|", "hang|"
}

func (p plan) size() int             { return p.Partitions * p.PerPartition }
func (p plan) partitionOf(n int) int { return n / p.PerPartition }
func (p plan) slots() int            { return p.Workers * p.Consumers * p.Options.Concurrency }

func (p plan) all() (messages []int) {
	for n := range p.size() {
		messages = append(messages, n)
	}
	return messages
}

func (p plan) names(n int) (partition, id string) {
	if p.Priorities {
		return []string{"Default-low", "Default", "Default-high"}[p.partitionOf(n)], fmt.Sprint("m", n)
	}
	return fmt.Sprint("p", p.partitionOf(n)), fmt.Sprint("m", n)
}

// pushedAs returns the partition and the id with which a message is pushed.
func (p plan) pushedAs(n int) (partition, id string) {
	if partition, id = p.names(n); p.Priorities {
		partition = "Default"
	}
	return partition, id
}

func (p plan) partitionNames() (names []string) {
	for n := 0; n < p.size(); n += p.PerPartition {
		name, _ := p.names(n)
		names = append(names, name)
	}
	return names
}

// has reports whether a script has the step.
func (p plan) has(step string) bool {
	for n := range p.Scripts {
		if slices.Contains(slices.Concat(p.task(n).Script...), step) {
			return true
		}
	}
	return false
}

func (p plan) task(n int) task {
	script, ok := p.Scripts[n]
	if !ok {
		script = p.Usual
	}
	t := task{N: n}
	for steps := range strings.SplitSeq(script, "|") {
		t.Script = append(t.Script, strings.Fields(steps))
	}
	return t
}
