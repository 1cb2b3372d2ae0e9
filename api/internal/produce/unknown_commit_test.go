package produce

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
)

func TestMatchStoredAfterCompaction(t *testing.T) {
	t.Parallel()
	gone, a, b, c := compactedID, "a", "b", "c"
	ids := []*string{&a, nil, &b, &c}
	require.Equal(t, []int{0, 1, 2, 3}, matchStored(&db.FoundPushRowV2{Frames: 4, TransactionIds: []*string{&gone, nil, &gone, &c}}, ids, 0))
	require.Equal(t, []int{0, 2, 3}, matchStored(&db.FoundPushRowV2{Frames: 3, TransactionIds: []*string{&a, &gone, &c}}, ids, 0))
	require.Equal(t, []int{3, -1}, matchStored(&db.FoundPushRowV2{Frames: 2, TransactionIds: []*string{&gone, &gone}}, ids, 3))
}
