package produce

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/batch"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
)

// PushRequest is a parsed push: its items and their groups.
type PushRequest struct {
	Unknown []string // member names that were ignored
	// MayChangeLimits means that the limits in the request's definitions apply.
	MayChangeLimits bool

	definitions map[string]string // the JSON of those that have not been applied, by queue
	items       []pushItem
	groups      []*pushGroup
	partitions  map[[2]string]*pushGroup // the latest group of each (queue, partition); nil while there is only one
	producer    *string                  // the authenticated subject
	size        func(int) int            // the size of a payload in a call, allowing for encryption
}

// pushItem is one message. Its strings are slices of a copy of the request body.
type pushItem struct {
	payload string
	id      *string
	key     *string
	headers *string
	group   *pushGroup
	slot    int32 // position in the group
	repeat  bool  // the item repeats the id of the item at slot
	rank    int8  // index of its priority in priorities

	ownOptions bool // the item is a job from the task's own code, so the stored definition does not apply
	ordered    bool // that code has order_by or one_run_per
}

// pushGroup holds items of one request for one partition, up to the limits of a call.
type pushGroup struct {
	queue, partition string
	items            []int32 // positions in the request
	bytes            int
	firstByID        map[string]pushSlot // shared by the groups of a partition
	results          []result            // one per item; pushFailed until the item has another result
	failure          *wire.Error         // why the pending items were not stored
	request          *PushRequest
}

// pushSlot is the position of an item in a group.
type pushSlot struct {
	group *pushGroup
	slot  int32
}

// sentItem is a wire.PushItem that keeps the text of some members.
type sentItem struct {
	wire.PushItem
	Payload    codec.Raw     `json:"payload"`
	Headers    codec.Headers `json:"headers"`
	Definition codec.Raw     `json:"definition"`
}

// parsePush parses the body of a push. size returns the bytes that a payload takes in a call.
func parsePush(body []byte, maxItems int, size func(int) int) (*PushRequest, error) {
	r := &PushRequest{size: size}
	var sent struct {
		Items codec.List[sentItem] `json:"items"`
	}
	sent.Items = codec.List[sentItem]{Name: "items", Max: maxItems, Each: r.add}
	sent.Items.Reserve = func(n int) { r.items = make([]pushItem, 0, n) }
	ignored, err := codec.Decode(body, &sent)
	if err != nil {
		return nil, err
	}
	r.Unknown = codec.AddIgnored(ignored, r.Unknown...)
	return r, sent.Items.Require()
}

// add validates an item and places it in its group.
func (r *PushRequest) add(at codec.Position, sent *sentItem) error {
	err := cmp.Or(
		at.Check("queue", sent.Queue, codec.CheckName),
		at.Check("partition", sent.Partition, codec.CheckName),
		at.Check("transactionId", sent.TransactionID, codec.CheckID),
		at.Check("key", sent.Key, codec.CheckKey),
	)
	switch {
	case err != nil:
		return err
	case !sent.Definition.IsNull() && (sent.Definition[0] != '{' || len(sent.Definition) > maxDefinition):
		return at.Bad("definition", "must be an object of at most 4096 bytes")
	case sent.Queue == nil:
		return at.Bad("queue", "is required")
	case sent.Payload == "":
		return at.Bad("payload", "is required")
	}
	item := pushItem{
		payload: string(sent.Payload), id: sent.TransactionID, key: sent.Key, headers: sent.Headers.Text,
		ownOptions: sent.ApplyDefinition != nil && !*sent.ApplyDefinition, ordered: sent.Ordered != nil && *sent.Ordered,
	}
	partition := ident.DefaultPartition
	if sent.Partition != nil {
		partition = *sent.Partition
	}
	if sent.Headers.Priority != nil {
		if item.rank, err = rankOf(*sent.Headers.Priority, partition, at.Index); err != nil {
			return err
		}
	}
	if !sent.Definition.IsNull() {
		if r.definitions == nil {
			r.definitions = map[string]string{}
		}
		r.definitions[*sent.Queue] = string(sent.Definition)
	}
	r.Unknown = codec.AddIgnored(r.Unknown, sent.Headers.Ignored...)
	r.place(item, *sent.Queue, partition)
	return nil
}

// priorities are in the order of their partitions' numbers.
var priorities = []string{"normal", "high", "low"}

// rankOf returns the index of an item's priority. It rejects what no queue accepts, so that it is not spooled either.
func rankOf(priority, partition string, item int) (int8, error) {
	rank, reason := slices.Index(priorities, priority), ""
	switch {
	case rank < 0:
		reason = "priority (the header regent-priority) must be high, normal or low"
	case rank > 0 && partition != ident.DefaultPartition:
		reason = "a priority cannot be combined with a partition"
	default:
		return int8(rank), nil
	}
	refusal := wire.BadRequest(fmt.Sprintf("items[%d]: %s", item, reason))
	refusal.Invalid = "priority"
	return 0, refusal
}

// place adds an item to its group. An item that repeats an id for the same partition is not sent
// and shares the result of the first.
func (r *PushRequest) place(item pushItem, queue, partition string) {
	bytes := r.size(len(item.payload)) + len(codec.Deref(item.headers)) + ident.ItemOverhead
	g := r.group(queue, partition, bytes)
	if item.id != nil {
		if g.firstByID == nil {
			g.firstByID = map[string]pushSlot{}
		}
		if first, ok := g.firstByID[*item.id]; ok {
			item.group, item.slot, item.repeat, item.payload = first.group, first.slot, true, ""
			r.items = append(r.items, item)
			return
		}
		g.firstByID[*item.id] = pushSlot{g, int32(len(g.items))}
		g.bytes += len(*item.id)
	}
	if item.key != nil {
		g.bytes += len(*item.key)
	}
	item.group, item.slot = g, int32(len(g.items))
	g.items = append(g.items, int32(len(r.items)))
	g.bytes += bytes
	r.items = append(r.items, item)
}

// group returns the current group of a partition, or a new one if more bytes do not fit.
func (r *PushRequest) group(queue, partition string, more int) *pushGroup {
	var g *pushGroup
	if n := len(r.groups); n > 0 && r.groups[n-1].queue == queue && r.groups[n-1].partition == partition {
		g = r.groups[n-1]
	} else if r.partitions != nil {
		g = r.partitions[[2]string{queue, partition}]
	} else if n > 0 {
		r.partitions = map[[2]string]*pushGroup{}
		for _, known := range r.groups {
			r.partitions[[2]string{known.queue, known.partition}] = known
		}
	}
	if g != nil && g.bytes+more <= batch.MaxBytes && len(g.items) < batch.MaxItems {
		return g
	}
	next := &pushGroup{queue: queue, partition: partition}
	if g != nil {
		next.firstByID = g.firstByID
	}
	r.groups = append(r.groups, next)
	if r.partitions != nil {
		r.partitions[[2]string{queue, partition}] = next
	}
	return next
}

// entries returns the groups as entries for the batcher, in request order.
func (r *PushRequest) entries(tenant uuid.UUID) []*pushEntry {
	done := batch.NewCompletion(len(r.groups))
	results := make([]result, len(r.items))
	made := make([]pushEntry, len(r.groups))
	entries := make([]*pushEntry, len(r.groups))
	for i, g := range r.groups {
		made[i] = pushEntry{
			Key:   ident.PartitionKey{Tenant: tenant, Queue: g.queue, Name: g.partition},
			Items: len(g.items), Bytes: g.bytes, Work: g, Completion: done,
		}
		g.request = r
		g.results, results = results[:len(g.items):len(g.items)], results[len(g.items):]
		entries[i] = &made[i]
	}
	return entries
}
