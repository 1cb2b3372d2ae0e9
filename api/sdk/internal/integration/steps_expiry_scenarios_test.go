package integration

import (
	"net/http"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

var postpone = op{Do: "postpone", Ms: 1}

// expireIn enqueues the job with an expiry. Its first run performs some calls, lets the expiry pass, and then ends as given.
func (j *scriptedJob) expireIn(ending op, calls ...op) {
	expire := do("expire", func() {
		job := j.status()
		_, err := j.c.db.Pool.Exec(j.c.Context(), `UPDATE queen.log_cancellations SET expires_at = now() WHERE partition_id = $1 AND "offset" = $2`,
			*job.PartitionID, *job.Offset)
		assert.NoError(j.c, err)
	})
	j.replace(append(calls, onRun("first", 1, expire, ending), value(nil))...)
	j.enqueueWith(wire.NewJob{ExpiresMs: new(int64(hourMs))})
}

// expiryScenarios show what becomes of a job's values at its expiry.
var expiryScenarios = []stepScenario{
	{"expiry: the emitted values of the last run stay", func(c *stepCase) {
		for state, ending := range map[string]op{"canceled": postpone, "dead_letter": fail("it has failed")} {
			j := c.newJob("plain")
			j.expireIn(ending, emit(1))
			items, _ := itemsReadBy(c.newJob("plain", j.readEmitted("")).enqueue())
			require.Equal(c, []string{":1"}, items)
			j.ends(state)
			require.Equal(c, ":1", j.newReader().read())
		}
	}},
	{"expiry: the hook reads the unread values", func(c *stepCase) {
		j := c.newJob("chat")
		hook := j.cancelHook(ask("read", func(int) []op { return []op{j.mail(3).caught(), j.listUnread()} }))
		j.expireIn(postpone, j.posting(1), j.posting(2))
		require.True(c, j.ends("canceled").Expired)
		require.Equal(c, `read sent:409 unread=[1,2]`, hook.trace())
	}},
	{"expiry: a job that has failed keeps its values for a redrive", func(c *stepCase) {
		j := c.newJob("chat")
		j.expireIn(fail("it has failed"), j.posting(1))
		j.ends("dead_letter")
		require.Equal(c, http.StatusOK, j.post(2))
		j.replace(receive("a"), closeMailbox)
		j.redrive()
		j.ends("completed")
		require.Equal(c, `a=1 late=[2]`, j.lastRun())
	}},
	{"expiry: a job that has received a value goes on", func(c *stepCase) {
		j := c.newJob("chat")
		j.expireIn(postpone, onRun("send", 1, j.posting(1)), receive("a"))
		j.ends("completed")
		require.Equal(c, `send a=1 first`, j.lastRun())
	}},
}
