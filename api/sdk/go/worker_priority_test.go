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
