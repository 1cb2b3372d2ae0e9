package integration

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/db/dbtest"
)

// A scenario arranges, acts and expects. It runs once through HTTP and once
// through the functions that people call in psql, each on a database of its
// own; then both must have answered the same.
//
// A string $name stands for a value: the first expectation that meets it binds
// it, later ones and arguments use it. A string that ends in * expects a
// beginning. A map expects its keys, a list all its elements; a scalar in place
// of a map expects its short form, the key "_". With each, every step runs for
// every value of the list, which $each stands for.
type scenario struct {
	Each  []string
	Steps []scenarioStep
}

// scenarioStep is one action. Only restricts it to one driver, "http" or "sql". Loose allows the drivers' results to
// differ, for the reason given in Note. SQL runs a statement directly, and Query one that returns a text.
type scenarioStep struct {
	Note   string
	Only   string
	Loose  bool
	Expect any

	SQL       string
	Query     string
	Configure *scenarioArgs
	Push      *scenarioArgs
	Pop       *scenarioArgs
	Ack       *scenarioArgs
	Extend    *scenarioArgs
	Depth     *scenarioArgs
	Detail    *scenarioArgs
	List      *scenarioArgs
	Delete    *scenarioArgs
	Dead      *scenarioArgs // lists dead letters, oldest first
	Replay    *scenarioArgs // the dead letter named by letter
	Retry     *scenarioArgs // the newest dead letter of the message named by letter, which is its transactionId
	Forget    *scenarioArgs // deletes the dead letters of that message
	Bury      *scenarioArgs // deletes those of a queue
	Browse    *scenarioArgs // messages of a queue, newest first; mode is the status asked for
	Look      *scenarioArgs // the message named by letter in detail
	Trace     *scenarioArgs // notes options, JSON text, about that message under the name queue
	Traces    *scenarioArgs // what is noted under the name queue
	Fetch     *scenarioArgs
	Changed   *scenarioArgs

	Tx *scenarioArgs `yaml:"transaction"` // pushes items and acknowledges acks, all or nothing

	Discover  *scenarioArgs // pops by labels
	Groups    *scenarioArgs
	Lagging   *scenarioArgs // by seconds
	Group     *scenarioArgs
	Subscribe *scenarioArgs // moves the subscription to from
	Seek      *scenarioArgs // to the end, or to from
	Leave     *scenarioArgs // deletes the group, on a queue where one is named
}

// scenarioArgs are the arguments of every action.
type scenarioArgs struct {
	Queue        string
	Group        *string
	Partition    *string
	Options      string // JSON text
	Mode         *string
	Items        []scenarioItem
	Batch        int
	Partitions   *int
	AutoAck      bool `yaml:"autoAck"`
	Conflation   bool
	Subscription string
	From         string
	LeaseSeconds int `yaml:"leaseSeconds"`
	Lease        string
	Seconds      int
	Acks         []scenarioAck
	Letter       string
	Reads        []scenarioRead
	Namespace    string
	Task         string
	ToEnd        bool `yaml:"toEnd"`
	Keep         bool // the registration of a group that leaves
}

// scenarioItem is a message; its payload is JSON text.
type scenarioItem struct {
	Partition, ID *string
	Payload       string
}

// scenarioRead is an entry of a fetch or of a list of changed partitions.
type scenarioRead struct {
	Queue, Partition string
	Offset           int64
	MaxBytes         int32 `yaml:"maxBytes"`
	Since, After     *string
	Limit            int32
}

// scenarioAck is an acknowledgment. Without a partition it is that of the
// last message delivered with the id, else of the last one delivered at all.
type scenarioAck struct {
	ID, Status string
	Error      *string
	Lease      string
	Partition  string
}

// driver is one way to reach the engine. Responses are trees of maps, lists and scalars; an error is a map with
// code and error.
type driver interface {
	configure(a scenarioArgs) any
	push(a scenarioArgs) any
	pop(a scenarioArgs) any
	ack(a scenarioArgs) any
	transact(a scenarioArgs) any
	extend(a scenarioArgs) any
	depth(a scenarioArgs) any
	detail(a scenarioArgs) any
	list() any
	remove(a scenarioArgs) any
	deadLetterDriver
	groupDriver
	fetch(a scenarioArgs) any
	changed(a scenarioArgs) any
}

func TestScenarios(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("../../../testdata/scenarios/*.yaml")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".yaml"), func(t *testing.T) {
			t.Parallel()
			text, err := os.ReadFile(file)
			require.NoError(t, err)
			var s scenario
			decoder := yaml.NewDecoder(strings.NewReader(string(text)))
			decoder.KnownFields(true)
			require.NoError(t, decoder.Decode(&s))
			overHTTP := runScenario(t, s, "http")
			overSQL := runScenario(t, s, "sql")
			for i := range s.Steps {
				if s.Steps[i].Only == "" && !s.Steps[i].Loose {
					require.Equal(t, overHTTP[i], overSQL[i], "step %d has different results over HTTP and in SQL: %s", i+1, s.Steps[i].Note)
				}
			}
		})
	}
}

// scenarioRun is one run through one driver.
type scenarioRun struct {
	t      *testing.T
	ts     *apitest.Server
	driver driver
	vars   map[string]string
	// from is the partition of a delivered id; "" is that of the last one.
	from map[string]string
}

// runScenario returns the normalized result of every step.
func runScenario(t *testing.T, s scenario, name string) []any {
	r := &scenarioRun{t: t, vars: map[string]string{}, from: map[string]string{}}
	if name == "sql" {
		r.ts = &apitest.Server{T: t, DB: dbtest.New(t)} // This driver needs no running server.
		r.driver = sqlDriver{r.ts}
	} else {
		r.ts = apitest.NewServer(t)
		r.driver = httpDriver{r.ts}
	}
	values := s.Each
	if len(values) == 0 {
		values = []string{""}
	}
	responses := make([]any, 0, len(s.Steps))
	for i, step := range s.Steps {
		var all []any
		for _, each := range values {
			if step.Only != "" && step.Only != name {
				continue
			}
			r.vars["each"] = each
			got := r.act(step)
			what := fmt.Sprintf("%s, step %d %s %q", name, i+1, step.Note, each)
			if step.Expect != nil {
				r.match(step.Expect, got, what)
			}
			all = append(all, normalized(got))
		}
		responses = append(responses, all)
	}
	return responses
}

// act performs the action of a step.
func (r *scenarioRun) act(step scenarioStep) any {
	switch {
	case step.SQL != "":
		r.ts.Exec(r.fill(step.SQL))
		return nil
	case step.Query != "":
		var text string
		require.NoError(r.t, r.ts.DB.Pool.QueryRow(context.Background(), step.Query).Scan(&text), step.Query)
		return text
	case step.Configure != nil:
		return r.driver.configure(r.args(step.Configure))
	case step.Push != nil:
		return r.driver.push(r.args(step.Push))
	case step.Pop != nil:
		got := r.driver.pop(r.args(step.Pop))
		r.remember(got)
		return got
	case step.Ack != nil:
		return r.driver.ack(r.args(step.Ack))
	case step.Tx != nil:
		return r.driver.transact(r.args(step.Tx))
	case step.Extend != nil:
		return r.driver.extend(r.args(step.Extend))
	case step.Depth != nil:
		return r.driver.depth(r.args(step.Depth))
	case step.Detail != nil:
		return r.driver.detail(r.args(step.Detail))
	case step.List != nil:
		return r.driver.list()
	case step.Delete != nil:
		return r.driver.remove(r.args(step.Delete))
	case step.Dead != nil:
		return r.driver.dead(r.args(step.Dead))
	case step.Replay != nil:
		return r.driver.replay(r.args(step.Replay))
	case step.Retry != nil:
		return r.driver.retry(r.args(step.Retry), r.from[""])
	case step.Forget != nil:
		return r.driver.forget(r.args(step.Forget), r.from[""])
	case step.Bury != nil:
		return r.driver.deleteDeadLetters(r.args(step.Bury))
	case step.Browse != nil:
		return r.driver.browse(r.args(step.Browse))
	case step.Look != nil:
		return r.driver.look(r.args(step.Look), r.from[""])
	case step.Trace != nil:
		return r.driver.trace(r.args(step.Trace), r.from[""])
	case step.Traces != nil:
		return r.driver.traces(r.args(step.Traces))
	case step.Fetch != nil:
		return r.driver.fetch(r.args(step.Fetch))
	case step.Changed != nil:
		return r.driver.changed(r.args(step.Changed))
	}
	if got, done := r.actOnGroup(step); done {
		return got
	}
	require.FailNow(r.t, "a step without an action", "%+v", step)
	return nil
}

// remember keeps where delivered messages came from, for acks.
func (r *scenarioRun) remember(got any) {
	messages, _ := got.([]any)
	for _, m := range messages {
		message := m.(map[string]any)
		from := message["partitionId"].(string)
		r.from[message["transactionId"].(string)], r.from[""] = from, from
	}
}

// fill puts variables into an argument; an unknown one stays as it is.
func (r *scenarioRun) fill(text string) string {
	names := make([]string, 0, len(r.vars))
	for name := range r.vars {
		names = append(names, name)
	}
	slices.SortFunc(names, func(a, b string) int { return len(b) - len(a) }) // $lease before $l
	for _, name := range names {
		text = strings.ReplaceAll(text, "$"+name, r.vars[name])
	}
	return text
}

func (r *scenarioRun) fillOptional(text *string) *string {
	if text == nil {
		return nil
	}
	filled := r.fill(*text)
	return &filled
}

// args are the arguments of an act with variables filled in.
func (r *scenarioRun) args(given *scenarioArgs) scenarioArgs {
	a := *given
	a.Queue, a.Lease, a.Letter = r.fill(a.Queue), r.fill(a.Lease), r.fill(a.Letter)
	a.Group, a.Partition = r.fillOptional(a.Group), r.fillOptional(a.Partition)
	a.From = r.fill(a.From)
	a.Items, a.Acks, a.Reads = slices.Clone(a.Items), slices.Clone(a.Acks), slices.Clone(a.Reads)
	for i := range a.Reads {
		a.Reads[i].Since, a.Reads[i].After = r.fillOptional(a.Reads[i].Since), r.fillOptional(a.Reads[i].After)
	}
	for i := range a.Items {
		item := &a.Items[i]
		item.Partition, item.ID = r.fillOptional(item.Partition), r.fillOptional(item.ID)
		if item.Payload == "" {
			item.Payload = fmt.Sprintf(`{"n":%d}`, i)
		}
	}
	for i := range a.Acks {
		ack := &a.Acks[i]
		ack.ID, ack.Lease, ack.Partition = r.fill(ack.ID), r.fill(ack.Lease), r.fill(ack.Partition)
		if ack.Lease == "" {
			ack.Lease = a.Lease
		}
		if ack.Status == "" {
			ack.Status = "completed"
		}
		if ack.Partition == "" {
			ack.Partition = r.from[ack.ID]
		}
		if ack.Partition == "" {
			ack.Partition = r.from[""]
		}
	}
	return a
}

// match checks a response against an expectation.
func (r *scenarioRun) match(want, got any, path string) {
	r.t.Helper()
	switch want := want.(type) {
	case map[string]any:
		require.IsType(r.t, want, got, path)
		for key, value := range want {
			require.Contains(r.t, got, key, path)
			r.match(value, got.(map[string]any)[key], path+"."+key)
		}
	case []any:
		require.IsType(r.t, want, got, path)
		require.Len(r.t, got, len(want), path)
		for i := range want {
			r.match(want[i], got.([]any)[i], fmt.Sprintf("%s[%d]", path, i))
		}
	case string:
		r.matchText(want, short(got), path)
	case int:
		require.EqualValues(r.t, want, short(got), path)
	default:
		require.Equal(r.t, want, short(got), path)
	}
}

// short is the short form of a map, and anything else itself.
func short(got any) any {
	if m, ok := got.(map[string]any); ok && m["_"] != nil {
		return m["_"]
	}
	return got
}

func (r *scenarioRun) matchText(want string, got any, path string) {
	r.t.Helper()
	name, isVar := strings.CutPrefix(want, "$")
	beginning, open := strings.CutSuffix(want, "*")
	bound, known := r.vars[name]
	switch {
	case isVar && known:
		require.Equal(r.t, bound, got, "%s, $%s", path, name)
	case isVar:
		require.NotEmpty(r.t, got, path)
		r.vars[name] = fmt.Sprint(got)
	case open:
		require.True(r.t, strings.HasPrefix(fmt.Sprint(got), beginning), "%s: %q does not begin with %q", path, got, beginning)
	default:
		require.Equal(r.t, want, got, path)
	}
}

// varyingKeys have values that may differ between two runs. The stored size is one of them: a small array can take
// three more bytes if a push in the same second created it.
var varyingKeys = []string{"lagSeconds", "statsAge", "id", "partitionId", "queueId", "lease", "createdAt", "oldestMessage", "newestMessage", "ts", "next", "lastWriteAt", "retainedBytes",
	"subscriptionTimestamp", "subscriptionCreatedAt", "partition_id", "oldest_unconsumed_at", "workerId", "worker_id", "time_lag_seconds", "timeLagSeconds", "maxTimeLag"}

// normalized replaces the values that vary between runs, so that results can be compared.
func normalized(response any) any {
	switch value := response.(type) {
	case []any:
		out := make([]any, 0, len(value))
		for _, v := range value {
			out = append(out, normalized(v))
		}
		return out
	case map[string]any:
		out := map[string]any{}
		id := value["id"]
		for key, v := range value {
			switch {
			case slices.Contains(varyingKeys, key) && v != nil && v != "":
				out[key] = "varying"
			case id != nil && v == id: // a generated transaction id
				out[key] = "varying"
			default:
				out[key] = normalized(v)
			}
		}
		return out
	case string:
		if strings.HasPrefix(value, "dlq:") { // the id of a dead letter is random
			return "dlq:varying"
		}
	}
	return response
}
