package waiting

import (
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
)

func TestListServesInOrderOfReadiness(t *testing.T) {
	t.Parallel()
	l, start := newList(uuid.Nil), time.Unix(1e9, 0)
	at := func(seconds int) time.Time { return start.Add(time.Duration(seconds) * time.Second) }
	for i, id := range []byte{3, 1, 3, 2} {
		l.written(uuid.UUID{id}, int64(i), at(i))
	}
	l.merge([]db.PendingPartitionRow{{PartitionID: uuid.UUID{4}, DueInSeconds: -60}, {PartitionID: uuid.UUID{5}, DueInSeconds: 60}}, never, at(4), at(4))
	require.Equal(t, 4, l.ready(at(5), 9))
	var order []byte
	for _, c := range append(l.take(9, at(5)), l.take(9, at(64))...) {
		order = append(order, c.id[0])
	}
	require.Equal(t, []byte{4, 3, 1, 2, 5}, order)
}

func TestListDiscardsAnAnswerThatALaterOneOvertook(t *testing.T) {
	t.Parallel()
	l, now, id := newList(uuid.Nil), time.Unix(1e9, 0), uuid.UUID{1}
	l.merge([]db.PendingPartitionRow{{PartitionID: id, HeadOffset: 3, Leased: true}}, never, now, now)
	first, second := l.notReady(1, now)[0], l.notReady(1, now)[0]
	l.observed(second, &db.PendingPartitionRow{PartitionID: id, HeadOffset: 4, Leased: true}, now)
	l.written(id, 4, now)
	l.observed(first, nil, now) // drained, before offset 4 was pushed
	require.Contains(t, l.entries, id)
}

const unorderedLease = "00000000-0000-8001-8000-000000000000"

func TestListKeepsAFailureThatOvertookAClaim(t *testing.T) {
	t.Parallel()
	l, now, id := newList(uuid.Nil), time.Unix(1e9, 0), uuid.UUID{1}
	l.written(id, 1, now)
	tried := l.take(1, now)
	l.released(id, unorderedLease, false, now)
	l.claimed(tried, []db.SliceRow{{PartitionID: id, HeadOffset: 1, LastOffset: 1, LeaseID: unorderedLease, DueInSeconds: new(60.0)}}, false, now)
	require.Equal(t, 1, l.ready(now, 9), "the failed message is due before the time that the claim reports")
}

// After order has been turned on, a partition with new messages seems ready, but gives none until no message is open.
func TestListChecksAtOnceWhenAnOpenMessageHasHeldBackOthers(t *testing.T) {
	t.Parallel()
	l, now, id := newList(uuid.Nil), time.Unix(1e9, 0), uuid.UUID{1}
	l.written(id, 1, now)
	missed := l.claimed(l.take(1, now), nil, false, now)
	l.observed(missed[0], &db.PendingPartitionRow{PartitionID: id, HeadOffset: 1, ReadyInSeconds: -1}, now)
	require.Zero(t, l.ready(now, 9))
	l.released(id, unorderedLease, true, now)
	require.Len(t, l.dueForCheck(9, now), 1)
}
