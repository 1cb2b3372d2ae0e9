package races

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/internal/enginetest"
)

const (
	emitValue    = `SELECT queen.emit_v1(h.id, h.at, h.lease, '{1}')::text FROM held h`
	countEmitted = `SELECT json_array_length(queen.read_emitted_v1(h.reference) -> 'items') FROM held h`
)

func eachEmittingJob(t *testing.T, run func(*testing.T, enginetest.Race)) {
	for name, definition := range map[string]string{"unordered": `{}`, "ordered": `{"ordered": true}`} {
		t.Run(name, func(t *testing.T) {
			r := newJournalRace(t, definition)
			r.Exec(`SELECT queen.enqueue_v1('q', '1', 'key')`)
			r.Exec(leaseJob)
			r.Exec(emitValue)
			run(t, r)
		})
	}
}

// A reader ends when it sees the end of the job, so no value may commit after that.
func TestAnAckWaitsForValuesThatAreBeingStored(t *testing.T) {
	eachEmittingJob(t, func(t *testing.T, r enginetest.Race) {
		r.A.Exec(t, `BEGIN`)
		r.Wants(r.A, emitValue, "true")
		r.Blocked(r.B, `SELECT queen.ack_offset_v1(h.id, h.at, h.lease) FROM held h`)
		r.A.Exec(t, `COMMIT`)
		r.Done(r.B)
		require.Equal(t, 2, enginetest.Scalar[int](t, r.DB, countEmitted))
	})
}

func TestValuesThatWaitForAnAckAreRefused(t *testing.T) {
	eachEmittingJob(t, func(t *testing.T, r enginetest.Race) {
		r.A.Exec(t, `BEGIN`)
		r.A.Exec(t, `SELECT queen.ack_offset_v1(h.id, h.at, h.lease) FROM held h`)
		r.Blocked(r.B, emitValue)
		r.A.Exec(t, `COMMIT`)
		require.ErrorContains(t, r.B.Wait(t), "QN409")
		require.Equal(t, 1, enginetest.Scalar[int](t, r.DB, countEmitted))
	})
}
