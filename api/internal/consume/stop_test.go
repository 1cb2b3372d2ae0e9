package consume

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
)

var oneLease = []db.SliceRow{{Payloads: []string{"1"}}}

func TestTheLastThreePopsCanBeReleased(t *testing.T) {
	t.Parallel()
	cs, key := consumers{byKey: map[ConsumerKey]*consumer{}}, ConsumerKey{ID: uuid.New()}
	for number := range int64(4) {
		require.True(t, cs.closePop(cs.open(key), &PopRequest{PopNumber: number + 1}, oneLease))
	}
	var released []int64
	for _, d := range cs.closeLost(cs.open(key), []int64{1, 2, 3, 4}) {
		released = append(released, d.pop.PopNumber)
	}
	require.Equal(t, []int64{2, 3, 4}, released)
}

func TestALaterStopKeepsTheLostPopsOfAnEarlierOne(t *testing.T) {
	t.Parallel()
	cs, key := consumers{byKey: map[ConsumerKey]*consumer{}}, ConsumerKey{ID: uuid.New()}
	first, second := cs.open(key), cs.open(key)
	cs.closeLost(cs.open(key), []int64{1})
	cs.closeLost(cs.open(key), []int64{2})
	require.False(t, cs.closePop(first, &PopRequest{PopNumber: 1}, oneLease))
	require.False(t, cs.closePop(second, &PopRequest{PopNumber: 2}, oneLease))
}

func TestAConsumerIsForgottenUnlessItsPopIsRunning(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		cs := consumers{byKey: map[ConsumerKey]*consumer{}}
		waiting, gone := ConsumerKey{ID: uuid.New()}, ConsumerKey{ID: uuid.New()}
		popping := cs.open(waiting)
		cs.closePop(cs.open(gone), &PopRequest{PopNumber: 1}, oneLease)
		time.Sleep(time.Hour)
		require.Same(t, popping, cs.open(waiting), "a stop must still reach the pop")
		require.NotContains(t, cs.byKey, gone)
	})
}
