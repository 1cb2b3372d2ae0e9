package transact

import (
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

// ParseTransaction parses the body of a transaction.
func ParseTransaction(body []byte, maxItems int) (*Transaction, error) {
	s := codec.NewScanner(codec.RepairAckErrors(body))
	t := &Transaction{maxItems: maxItems, byPartition: map[[2]string]*transactionPushes{}, byGroup: map[cursorKey]*transactionAcks{}}
	var operations, null, leases, kv, timers bool
	err := s.Document(func(name string) error {
		switch name {
		case "operations":
			if err := s.Once(&operations, name); err != nil {
				return err
			}
			if null = s.Peek() == 'n'; null {
				return s.Skip()
			}
			return s.Array(name, func(int) error { return t.scanOperation(s) })
		case "requiredLeases":
			if err := s.Once(&leases, name); err != nil {
				return err
			}
			return t.scanLeases(s)
		case "kv":
			return scanRawArray(s, name, &kv, &t.rawKV)
		case "timers":
			return scanRawArray(s, name, &timers, &t.rawTimers)
		}
		return s.Ignore(name)
	})
	t.Unknown = s.Unknown()
	switch {
	case err != nil:
		return nil, err
	case t.rawKV != nil || t.rawTimers != nil:
	case null:
		return nil, wire.BadField("operations", "must be an array")
	case !operations:
		return nil, wire.BadField("operations", "is required")
	case len(t.operations) == 0:
		return nil, wire.BadField("operations", "is empty")
	}
	return t, nil
}

func (t *Transaction) scanLeases(s *codec.Scanner) error {
	if s.Peek() == 'n' {
		return s.Skip()
	}
	return s.Array("requiredLeases", func(int) error {
		if err := codec.CheckCount("requiredLeases", len(t.required)+1, t.maxItems); err != nil {
			return err
		}
		lease, present, err := s.TextOrNull()
		switch failure := codec.CheckID(lease); {
		case err != nil:
			return err
		case failure != "":
			return s.Bad(failure)
		case present && lease != "":
			t.required = append(t.required, lease)
		}
		return nil
	})
}

// scanOperation reads an operation twice: first its type, which decides what the other members
// mean.
func (t *Transaction) scanOperation(s *codec.Scanner) error {
	if err := codec.CheckCount("operations", len(t.operations)+1, t.maxItems); err != nil {
		return err
	}
	if s.Peek() != '{' {
		if err := s.Skip(); err != nil {
			return err
		}
		return s.Bad("must be an object")
	}
	text, err := s.Raw()
	if err != nil {
		return err
	}
	kind, err := operationType(s.Rescan(text))
	if err != nil {
		return err
	}
	if kind == "ack" {
		return t.scanAck(s.Rescan(text))
	}
	return t.scanPush(s.Rescan(text))
}

func operationType(s *codec.Scanner) (kind string, err error) {
	seen := false
	err = s.Document(func(name string) (err error) {
		if name != "type" {
			return s.Skip()
		}
		if err := s.Once(&seen, name); err != nil {
			return err
		}
		kind, _, err = s.TextOrNull()
		return err
	})
	if err == nil && kind != "push" && kind != "ack" {
		s.At("type")
		err = s.Bad("must be push or ack")
	}
	return kind, err
}

// transactionFields holds the members of one pushed message.
type transactionFields struct {
	queue, partition, id, key codec.OptionalText
	payload, data             string
	hasPayload, hasData       bool
	trace                     *string
	hasTrace                  bool
	headers                   codec.OptionalHeaders
}

// scanPush reads a push operation, which has items or is itself one message.
func (t *Transaction) scanPush(s *codec.Scanner) error {
	var single transactionFields
	where, seen, many := s.Where(), false, false
	err := s.Document(func(name string) error {
		if name != "items" {
			return single.scan(s, name)
		}
		if err := s.Once(&seen, name); err != nil {
			return err
		}
		if s.Peek() == 'n' {
			return s.Skip()
		}
		many = true
		return s.Nested(name, func(int) error {
			if err := codec.CheckCount("operations", len(t.operations)+1, t.maxItems); err != nil {
				return err
			}
			var item transactionFields
			where := s.Where()
			err := s.Object(func(name string) error { return item.scan(s, name) })
			if err == nil {
				t.push(&item, where)
			}
			return err
		})
	})
	if err == nil && !many {
		t.push(&single, where)
	}
	return err
}

func (f *transactionFields) scan(s *codec.Scanner, name string) (err error) {
	switch name {
	case "queue":
		return f.queue.Scan(s, name, codec.CheckName)
	case "partition":
		return f.partition.Scan(s, name, codec.CheckName)
	case "transactionId":
		return f.id.Scan(s, name, codec.CheckID)
	case "key":
		return f.key.Scan(s, name, codec.CheckKey)
	case "headers":
		return f.headers.Scan(s)
	case "payload":
		if err := s.Once(&f.hasPayload, name); err != nil {
			return err
		}
		f.payload, err = s.Raw()
		return err
	case "data":
		if err := s.Once(&f.hasData, name); err != nil {
			return err
		}
		f.data, err = s.Raw()
		return err
	case "traceId":
		if err := s.Once(&f.hasTrace, name); err != nil {
			return err
		}
		f.trace, err = scanTraceID(s)
		return err
	case "type": // of an operation that is itself the message
		return s.Skip()
	}
	return s.Ignore(name)
}

// scanTraceID reads any value and returns nil unless it is a UUID.
func scanTraceID(s *codec.Scanner) (*string, error) {
	if s.Peek() != '"' {
		return nil, s.Skip()
	}
	text, _, err := s.TextOrNull()
	if err != nil {
		return nil, err
	}
	id, err := uuid.Parse(text)
	if err != nil {
		return nil, nil
	}
	canonical := id.String()
	return &canonical, nil
}

func (t *Transaction) push(f *transactionFields, where string) {
	key := [2]string{f.queue.Text, "Default"}
	if f.partition.Present {
		key[1] = f.partition.Text
	}
	g := t.byPartition[key]
	if g == nil {
		g = &transactionPushes{queue: key[0], partition: key[1]}
		t.byPartition[key] = g
		t.partitions = append(t.partitions, g)
	}
	payload := "{}"
	switch {
	case f.hasPayload:
		payload = f.payload
	case f.hasData:
		payload = f.data
	}
	g.items = append(g.items, len(t.operations))
	t.operations = append(t.operations, operation{
		id: f.id.Text, where: where, push: g, payload: payload, trace: f.trace, key: f.key.Pointer(), headers: f.headers.Text,
		priority: codec.Deref(f.headers.Priority),
	})
}

func (t *Transaction) scanAck(s *codec.Scanner) error {
	var f codec.AckFields
	var group codec.OptionalText
	where := s.Where()
	err := s.Document(func(name string) error {
		if name == "consumerGroup" {
			return group.Scan(s, name, codec.CheckName)
		}
		return f.Scan(s, name)
	})
	if err != nil {
		return err
	}
	partition, err := uuid.Parse(f.Partition.Text)
	if err != nil {
		s.At("partitionId")
		return s.Bad("is not a UUID")
	}
	key := cursorKey{partition: partition, name: ident.QueueMode}
	if group.Text != "" {
		key.name = group.Text
	}
	g := t.group(key, f.Lease.Text)
	g.items = append(g.items, len(t.operations))
	t.operations = append(t.operations, operation{id: f.ID.Text, where: where, ack: g, status: f.Status(), reason: f.Reason()})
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
