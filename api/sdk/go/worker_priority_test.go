package regent

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestOverdueTasksGetEverySecondSlot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSlots(1, stallTime)
		for _, name := range "Habc" {
			h := &share{slots: s, task: string(name), wake: func() {}}
			s.shares = append(s.shares, h)
			h.want(1)
		}
		s.shares[0].notePopped(PriorityHigh)
		holder := func() *share { return s.shares[slices.IndexFunc(s.shares, func(h *share) bool { return h.held > 0 })] }
		holders := func(count int) (names string) {
			for range count {
				holder().release(1)
				names += holder().task
			}
			return names
		}
		require.Equal(t, "HH", holders(2))
		time.Sleep(time.Minute)
		require.Equal(t, "aHbHcHHH", holders(8))
	})
}

func TestAnIdleWorkerKeepsItsLastSlotsForTheHighestPriority(t *testing.T) {
	for _, c := range []struct{ limit, low, high int }{{4, 0, 4}, {20, 10, 10}} {
		synctest.Test(t, func(t *testing.T) {
			s := newSlots(c.limit, time.Hour)
			s.expect(map[string]int{"low": -1, "high": 1})
			low, high := &share{slots: s, rank: -1, wake: func() {}}, &share{slots: s, rank: 1, wake: func() {}}
			held := func(h *share) int { n, _ := h.count(); return n }
			time.Sleep(time.Minute)
			low.want(20)
			time.Sleep(20 * time.Millisecond)
			high.want(20)
			require.Equal(t, []int{c.low, c.high}, []int{held(low), held(high)})

			low.want(0)
			high.want(0)
			time.Sleep(time.Minute)
			low.want(20)
			time.Sleep(200 * time.Millisecond)
			require.Equal(t, c.limit, held(low), "no higher priority has come")
		})
	}
}
