package regent

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go/rest"
)

func TestAgeIncludesSuspension(t *testing.T) {
	t.Parallel()
	suspended := instantOf(time.Now())
	suspended.wall = suspended.wall.Add(-24 * time.Hour)
	require.GreaterOrEqual(t, suspended.age(), 24*time.Hour)

	setBack := instantOf(time.Now().Add(-time.Hour))
	setBack.wall = setBack.wall.Add(24 * time.Hour)
	require.GreaterOrEqual(t, setBack.age(), time.Hour)
}

func TestAJobThatExpiresInTheWorkerIsReleased(t *testing.T) {
	t.Parallel()
	past, future := time.Now().Add(-time.Hour).Format(time.RFC3339), time.Now().Add(time.Hour).Format(time.RFC3339)
	for name, test := range map[string]struct {
		expiresAt string
		attempt   int64
		waited    time.Duration
		runs      bool
	}{
		"expired": {past, 1, time.Second, false}, "not yet": {future, 1, time.Second, true}, "a retry": {past, 2, time.Second, false},
		"just checked by the server": {past, 1, -time.Hour, true}, "not a time": {"soon", 1, time.Second, true},
	} {
		ran := false
		w := newLoop(t.Context(), &Client{}, registration{newHandler: singleHandler(func(context.Context, Message[int]) error {
			ran = true
			return nil
		})})
		m := rest.PoppedMessage{Data: []byte("1"), DeliveryAttempt: test.attempt, Headers: &Headers{expiresHeader: test.expiresAt}}
		l := newLease([]rest.PoppedMessage{m}, &rest.PopResponse{}, time.Now())
		l.received = l.received.Add(-test.waited)
		acks := w.handleAll(l, new(callContext))
		w.cancel()
		require.Equal(t, test.runs, ran, name)
		require.Equal(t, !test.runs, len(acks) == 1 && orZero(acks[0].Unstarted), name)
	}
}
