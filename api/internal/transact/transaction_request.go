package transact

import (
	"cmp"
	"encoding/json/jsontext"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// Transaction is a parsed transaction: its operations in request order, and their groups.
type Transaction struct {
	Unknown []string // member names that were ignored

	tenant      uuid.UUID
	producer    *string // the authenticated subject
	operations  []operation
	partitions  []*transactionPushes
	groups      []*transactionAcks
	byPartition map[[2]string]*transactionPushes
	byGroup     map[cursorKey]*transactionAcks
	maxItems    int
	required    []string

	// The index in operations of each push and ack in the call's arguments.
	pushes, acks []int

	stateOperations
}

// operation is one message or acknowledgment, with its result.
type operation struct {
	id    string // the transaction id; empty for a push without one
	where string // position in the request, for errors
	row   db.TransactionResultRow

	push       *transactionPushes // set for a push
	payload    string
	trace, key *string
	headers    *string
	priority   string

	ack    *transactionAcks // set for an ack
	status string
	reason *string
}

// transactionPushes lists the pushes to one partition.
type transactionPushes struct {
	queue, partition string
	items            []int
}

// cursorKey identifies a consumer group on one partition.
type cursorKey struct {
	partition uuid.UUID
	name      string
}

// transactionAcks lists the acknowledgments of one group on one partition.
type transactionAcks struct {
	cursorKey
	lease string
	items []int
}

// sentTransaction is a wire.TransactionRequest whose operations are decoded one by one.
type sentTransaction struct {
	Operations     codec.List[codec.Raw] `json:"operations"`
	RequiredLeases codec.List[string]    `json:"requiredLeases"`
	KV             codec.Raw             `json:"kv"`
	Timers         codec.Raw             `json:"timers"`
}

// sentMessage is a wire.TransactionItem that keeps the text of some members.
type sentMessage struct {
	wire.TransactionItem
	Payload codec.Raw     `json:"payload"`
	Data    codec.Raw     `json:"data"`
	TraceID codec.Raw     `json:"traceId"`
	Headers codec.Headers `json:"headers"`
}

// operationType is the member of a wire.TransactionOperation that decides which others it has.
type operationType struct {
	Type string `json:"type"`
}

// ParseTransaction parses the body of a transaction.
func ParseTransaction(body []byte, maxItems int) (*Transaction, error) {
	t := &Transaction{maxItems: maxItems, byPartition: map[[2]string]*transactionPushes{}, byGroup: map[cursorKey]*transactionAcks{}}
	sent := sentTransaction{
		Operations:     codec.List[codec.Raw]{Name: "operations", Each: t.addOperation},
		RequiredLeases: codec.List[string]{Name: "requiredLeases", Each: t.addLease},
	}
	ignored, err := codec.Decode(codec.RepairAckErrors(body), &sent)
	if err != nil {
		return nil, err
	}
	// The operations may have filled the set, which must not hide a misspelled requiredLeases.
	t.Unknown = append(ignored, t.Unknown...)
	if t.rawKV, err = nonEmptyArray("kv", sent.KV); err != nil {
		return nil, err
	}
	if t.rawTimers, err = nonEmptyArray("timers", sent.Timers); err != nil {
		return nil, err
	}
	if len(t.operations) == 0 && t.rawKV == nil && t.rawTimers == nil {
		return nil, cmp.Or[error](sent.Operations.Require(), wire.BadField("operations", "is empty"))
	}
	return t, nil
}

func (t *Transaction) decode(at codec.Position, text []byte, into any) error {
	ignored, err := at.Decode(text, into)
	t.Unknown = codec.AddIgnored(t.Unknown, ignored...)
	return err
}

func (t *Transaction) addLease(at codec.Position, lease *string) error {
	err := cmp.Or(codec.CheckCount("requiredLeases", len(t.required)+1, t.maxItems), at.Check("", lease, codec.CheckID))
	if *lease != "" {
		t.required = append(t.required, *lease)
	}
	return err
}

// addOperation reads an operation twice: first its type, and then the members of that type.
func (t *Transaction) addOperation(at codec.Position, raw *codec.Raw) error {
	if err := codec.CheckCount("operations", len(t.operations)+1, t.maxItems); err != nil {
		return err
	}
	text := []byte(*raw)
	var op operationType
	if codec.Unmarshal(text, &op, jsontext.AllowDuplicateNames(true)) != nil || op.Type == "" { // Decode is more lenient, but slow when it ignores members
		if _, err := at.Decode(text, &op); err != nil {
			return err
		}
	}
	switch op.Type {
	case "push":
		return t.addPush(at, text)
	case "ack":
		return t.addAck(at, text)
	}
	return at.Bad("type", "must be push or ack")
}

// addPush reads a push operation, which has items or is itself one message.
func (t *Transaction) addPush(at codec.Position, text []byte) error {
	var sent struct {
		operationType
		sentMessage
		Items codec.List[sentMessage] `json:"items"`
	}
	sent.Items = codec.List[sentMessage]{Name: at.String() + ".items", Each: t.addMessage}
	if err := t.decode(at, text, &sent); err != nil {
		return err
	}
	if sent.Items.Given() {
		return t.checkMessage(at, &sent.sentMessage)
	}
	return t.addMessage(at, &sent.sentMessage)
}

func (t *Transaction) checkMessage(at codec.Position, sent *sentMessage) error {
	t.Unknown = codec.AddIgnored(t.Unknown, sent.Headers.Ignored...)
	return cmp.Or(
		at.Check("queue", &sent.Queue, codec.CheckName),
		at.Check("partition", sent.Partition, codec.CheckName),
		at.Check("transactionId", sent.TransactionID, codec.CheckID),
		at.Check("key", sent.Key, codec.CheckKey),
	)
}

func (t *Transaction) addMessage(at codec.Position, sent *sentMessage) error {
	if err := cmp.Or(codec.CheckCount("operations", len(t.operations)+1, t.maxItems), t.checkMessage(at, sent)); err != nil {
		return err
	}
	key := [2]string{sent.Queue, ident.DefaultPartition}
	if sent.Partition != nil {
		key[1] = *sent.Partition
	}
	g := t.byPartition[key]
	if g == nil {
		g = &transactionPushes{queue: key[0], partition: key[1]}
		t.byPartition[key] = g
		t.partitions = append(t.partitions, g)
	}
	g.items = append(g.items, len(t.operations))
	t.operations = append(t.operations, operation{
		id: codec.Deref(sent.TransactionID), where: at.String(), push: g, payload: string(cmp.Or(sent.Payload, sent.Data, "{}")),
		trace: traceID(sent.TraceID), key: sent.Key, headers: sent.Headers.Text, priority: codec.Deref(sent.Headers.Priority),
	})
	return nil
}

// traceID returns nil unless a value is a UUID.
func traceID(value codec.Raw) *string {
	if value.IsNull() {
		return nil
	}
	text, _ := jsontext.AppendUnquote(nil, value) // it is empty for a value of another type
	id, err := uuid.ParseBytes(text)
	if err != nil {
		return nil
	}
	return new(id.String())
}

func (t *Transaction) addAck(at codec.Position, text []byte) error {
	var sent struct {
		operationType
		wire.TransactionAck
		TransactionID string `json:"transactionId"`
	}
	if err := t.decode(at, text, &sent); err != nil {
		return err
	}
	if err := cmp.Or(
		at.Check("transactionId", &sent.TransactionID, codec.CheckID),
		at.Check("leaseId", sent.LeaseID, codec.CheckID),
		at.Check("consumerGroup", sent.ConsumerGroup, codec.CheckName),
	); err != nil {
		return err
	}
	partition, err := uuid.Parse(sent.PartitionID)
	if err != nil {
		return at.Bad("partitionId", "is not a UUID")
	}
	g := t.group(cursorKey{partition, cmp.Or(codec.Deref(sent.ConsumerGroup), ident.QueueMode)}, codec.Deref(sent.LeaseID))
	g.items = append(g.items, len(t.operations))
	t.operations = append(t.operations, operation{
		id: sent.TransactionID, where: at.String(), ack: g, status: codec.OptionalAckStatus(sent.Status), reason: codec.AckReason(sent.Error),
	})
	return nil
}

// group returns the group for an acknowledgment. A cursor has one lease at a time, so a lease named
// by one acknowledgment applies to all. A different lease starts a second group, which the database
// rejects.
func (t *Transaction) group(key cursorKey, lease string) *transactionAcks {
	g := t.byGroup[key]
	if g == nil || lease != "" && g.lease != "" && g.lease != lease {
		g = &transactionAcks{cursorKey: key}
		t.byGroup[key] = g
		t.groups = append(t.groups, g)
	}
	if lease != "" {
		g.lease = lease
	}
	return g
}
