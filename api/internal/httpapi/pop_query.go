package httpapi

import (
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/google/uuid"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/consume"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
)

const (
	// maxBatch limits the messages of one response.
	maxBatch = 10_000
	// maxLeases limits the separate leases of one response.
	maxLeases = 1000
)

// popSource tells the three pop routes apart.
type popSource int

const (
	wholeQueue popSource = iota
	onePartition
	byLabels
)

// popRequest builds a pop from its query string.
func (h *popHandler) popRequest(raw string, source popSource) (*consume.PopRequest, error) {
	query, err := readPopQuery(raw)
	if err != nil {
		return nil, err
	}
	group := query.text("consumerGroup", ident.QueueMode)
	if group == "" {
		group = ident.QueueMode
	}
	if reason := codec.CheckName(group); reason != "" {
		return nil, wire.BadField("consumerGroup", reason)
	}
	if query.flag("conflation") && (group == ident.QueueMode || query.flag("autoAck")) {
		return nil, wire.BadField("conflation", "needs a consumerGroup, and no autoAck")
	}
	r := &consume.PopRequest{Timeout: h.cfg.PopTimeout,
		Group: group, SubscriptionMode: SubscriptionMode(query.text("subscriptionMode", h.cfg.SubscriptionMode)),
		Conflation: query.flag("conflation"), Batch: query.within("batch", 200, 1, maxBatch), Partitions: query.within("partitions", 1, 0, 1<<20),
		LeaseSeconds: query.within("leaseSeconds", 0, 0, 1<<31-1), AutoAck: query.flag("autoAck"), Wait: query.flag("wait")}
	if r.Worker = query.text("worker", ""); r.Worker != "" {
		if reason := codec.CheckName(r.Worker); reason != "" {
			return nil, wire.BadField("worker", reason)
		}
	}
	if source == byLabels {
		r.Labels = ident.Labels{Namespace: query.text("namespace", ""), Task: query.text("task", "")}
	}
	if ms, given := query.number("timeout"); given {
		r.Timeout = time.Duration(min(ms, int64(24*time.Hour/time.Millisecond))) * time.Millisecond
	}
	if _, given := query.number("partitions"); !given {
		r.Partitions = consume.DefaultPartitions
		r.Autopilot = query.flag("autopilot") && source == wholeQueue && group != ident.QueueMode
	}
	if from := query.text("subscriptionFrom", ""); from != "" {
		r.SubscriptionFrom = readPosition(from)
	}
	if err := setConsumer(r, query); err != nil {
		return nil, err
	}
	return r, setLeases(r, query, source)
}

// setConsumer applies the parameters consumerId and popNumber.
func setConsumer(r *consume.PopRequest, query *popQuery) (err error) {
	if id := query.text("consumerId", ""); id != "" {
		if r.ConsumerID, err = uuid.Parse(id); err != nil || r.ConsumerID == uuid.Nil {
			return wire.BadField("consumerId", "must be a UUID")
		}
	}
	number, given := query.number("popNumber")
	switch {
	case given && number < 1:
		return wire.BadField("popNumber", "must be at least 1")
	case given && r.ConsumerID == uuid.Nil:
		return wire.BadField("popNumber", "needs consumerId")
	}
	r.PopNumber = number
	return nil
}

// setLeases applies the parameter leases, and those that depend on it.
func setLeases(r *consume.PopRequest, query *popQuery, source popSource) error {
	leases, given := query.number("leases")
	unorderedBatch, hasUnorderedBatch := query.number("unorderedBatch")
	switch {
	case !given && hasUnorderedBatch:
		return wire.BadField("unorderedBatch", "needs leases")
	case hasUnorderedBatch && unorderedBatch < 1:
		return wire.BadField("unorderedBatch", "must be at least 1")
	case !given && query.flag("leaseAhead"):
		return wire.BadField("leaseAhead", "needs leases")
	case !given && query.flag("isolateCrashes"):
		return wire.BadField("isolateCrashes", "needs leases")
	case !given && query.flag("refuseJobs"):
		return wire.BadField("refuseJobs", "needs leases")
	case !given:
		return nil
	case leases < 1:
		return wire.BadField("leases", "must be at least 1")
	case source != wholeQueue:
		return wire.BadField("leases", "needs a pop from a whole queue")
	case r.AutoAck:
		return wire.BadField("leases", "cannot be combined with autoAck")
	}
	r.Leases, r.LeaseAhead, r.IsolateCrashes = int32(min(leases, maxLeases)), query.flag("leaseAhead"), query.flag("isolateCrashes")
	r.Partitions, r.Autopilot, r.UnorderedBatch = 1, false, int32(min(unorderedBatch, int64(r.Batch)))
	r.RefuseJobs = query.flag("refuseJobs")
	return nil
}

// SubscriptionMode returns "new" for any spelling of new, and "all" for everything else.
func SubscriptionMode(mode string) string {
	switch strings.ToLower(strings.TrimSpace(mode)) {
	case "new", "new-only", "new_only", "newonly":
		return "new"
	}
	return "all"
}

// popParam describes a pop parameter for both the document and the parser.
type popParam struct {
	name string
	kind string // integer, boolean or string
	text string
	dflt any
}

func popParams() []popParam {
	return []popParam{
		{"batch", "integer", "Maximum number of messages, over all partitions. Less than 1 acts as 1, more than 10000 as 10000.", 200},
		{"partitions", "integer", "Maximum number of partitions; 0 or less is unlimited. Ignored for a named partition. With conflation, the default is the batch size, at most 64.", 1},
		{"autoAck", "boolean", "Commit at delivery, without a lease: at most once. If the response is lost, so are its messages. The group of a task gets 409.", false},
		{"wait", "boolean", "Wait for messages.", false},
		{"timeout", "integer", "Longest wait in milliseconds, 0 or more. The server sets the default.", nil},
		{"leaseSeconds", "integer", "Lease duration in seconds; 0 or less uses the queue's leaseTime.", nil},
		{"consumerGroup", "string", "Group that consumes. Each group gets every message.", ident.QueueMode},
		{"subscriptionMode", "string", "Where a new group begins: new, or all (any other word). The server sets the default.", nil},
		{"subscriptionFrom", "string", "Where a new group begins: now, earliest, a timestamp, or a relative time such as 1h ago.", nil},
		{"conflation", "boolean", "Take only the last message of each partition; acknowledging it completes all before it. The first pop of a group decides. Needs a consumerGroup, and no autoAck.", false},
		{"autopilot", "boolean", "Without partitions, let the server choose their number, up to 64. Applies to a pop from a whole queue with a consumerGroup.", false},
		{"leases", "integer", "Take up to this many partitions (at most 1000), each with its own lease and up to batch messages. Overrides partitions. Not for a named partition.", nil},
		{"leaseAhead", "boolean", "With leases: some may wait before they are started. A lease then counts toward maxDeliveries only after it has been extended, so extend it before starting a message whose deliveryAttempt is above 1.", false},
		{"namespace", "string", "Take from queues with this namespace; empty is any.", nil},
		{"task", "string", "Take from queues with this task; empty is any.", nil},
		{"worker", "string", "Name of the consumer, which operators see as the holder of its leases. A consumer with a name receives no message that the server cannot decrypt, except with autoAck. At most 255 characters.", nil},
		{"isolateCrashes", "boolean", "With leases: the process runs several handlers, so an expired lease dead-letters nothing by itself. Run a message whose handling is alone while no other handler runs, after extending its lease with alone. Overrides leaseAhead.", false},
		{"unorderedBatch", "integer", "With leases, on an unordered queue: a partition may have several of the leases, each with up to this many messages, but no more than batch. Without it, each partition gives one message.", nil},
		{"refuseJobs", "boolean", "With leases: the consumer handles events, so return 409 instead of the jobs of a task that runs in this group.", false},
		{"consumerId", "string", "A UUID that the consumer has chosen at its start. With it, a stop can end this pop without losing a delivery.", nil},
		{"popNumber", "integer", "With consumerId: counts the pops of the consumer, from 1, so that a stop can name one whose response is lost.", nil},
	}
}

// popParameters documents the parameters of one route.
func popParameters(source popSource) []*huma.Param {
	var params []*huma.Param
	for _, p := range popParams() {
		if source != byLabels && (p.name == "namespace" || p.name == "task") || source == byLabels && slices.Contains([]string{"leases", "leaseAhead", "isolateCrashes", "unorderedBatch", "refuseJobs"}, p.name) {
			continue
		}
		params = append(params, &huma.Param{
			Name: p.name, In: "query", Description: p.text,
			Schema: &huma.Schema{Type: p.kind, Default: p.dflt},
		})
	}
	return params
}

// popQuery is the validated query string of a pop. Unlike on the management routes, booleans must
// be true or false and numbers must not be empty.
type popQuery struct {
	texts   map[string]string
	numbers map[string]int64
	flags   map[string]bool
}

func readPopQuery(raw string) (*popQuery, error) {
	q := &popQuery{texts: map[string]string{}, numbers: map[string]int64{}, flags: map[string]bool{}}
	if raw == "" {
		return q, nil
	}
	values, err := url.ParseQuery(raw)
	if err != nil {
		return nil, checkQuery(raw)
	}
	for _, p := range popParams() {
		switch given := values[p.name]; len(given) {
		case 0:
		case 1:
			if reason := q.set(p, given[0]); reason != "" {
				return nil, wire.BadField(p.name, reason)
			}
		default:
			return nil, wire.BadField(p.name, "is given twice")
		}
	}
	return q, nil
}

// set parses one value and returns the reason why it is invalid, or "".
func (q *popQuery) set(p popParam, value string) string {
	switch p.kind {
	case "integer":
		n, err := strconv.ParseInt(value, 10, 64)
		if err != nil {
			return "must be an integer"
		}
		if p.name == "timeout" && n < 0 {
			return "must not be negative"
		}
		q.numbers[p.name] = n
	case "boolean":
		if value != "true" && value != "false" {
			return "must be true or false"
		}
		q.flags[p.name] = value == "true"
	default:
		if reason := codec.CheckText(value); reason != "" {
			return reason
		}
		q.texts[p.name] = value
	}
	return ""
}

func (q *popQuery) text(name, absent string) string {
	if value, ok := q.texts[name]; ok {
		return value
	}
	return absent
}

func (q *popQuery) flag(name string) bool { return q.flags[name] }

func (q *popQuery) number(name string) (int64, bool) {
	n, ok := q.numbers[name]
	return n, ok
}

// within returns a number limited to [least, most].
func (q *popQuery) within(name string, absent, least, most int64) int32 {
	n, ok := q.numbers[name]
	if !ok {
		n = absent
	}
	return int32(min(max(n, least), most))
}
