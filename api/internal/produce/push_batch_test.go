package produce

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEqualIDsDoNotShareABatch(t *testing.T) {
	t.Parallel()
	group := func(ids ...string) *pushEntry {
		g := &pushGroup{firstByID: map[string]pushSlot{}}
		for _, id := range ids {
			g.firstByID[id] = pushSlot{}
		}
		return &pushEntry{Work: g}
	}
	b := &pushBatch{Entries: []*pushEntry{group("a", "b"), group(), group("c")}}
	require.True(t, canJoin(b, group("d", "e", "f")))
	require.True(t, canJoin(b, group()))
	require.False(t, canJoin(b, group("x", "c")))
}
