package integration

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

func receive(name string) op { return op{Do: "receive", Name: name} }

// closeMailbox reports its values as "late".
var closeMailbox = op{Do: "closeMailbox", Name: "late"}

// mail returns the call with which another job's client sends this one a value.
func (j *scriptedJob) mail(value any) op {
	return op{Do: "mail", Task: j.task, Reference: j.reference(), Name: "sent", Value: value}
}

// listUnread returns the call with which another job's client reads this one's unread values.
func (j *scriptedJob) listUnread() op {
	return op{Do: "unread", Task: j.task, Reference: j.reference(), Name: "unread"}
}

// post sends a value over HTTP, and returns the status.
func (j *scriptedJob) post(value any) int {
	return j.c.request("POST", "/jobs/"+j.reference()+"/mailbox", map[string]any{"value": value}, nil)
}

// posting returns a call during which the job gets a value.
func (j *scriptedJob) posting(value any) op {
	return do(fmt.Sprint("post-", value), func() { assert.Equal(j.c, http.StatusOK, j.post(value)) })
}

// asClient performs calls in another job, which must report trace.
func (c *stepCase) asClient(trace string, calls ...op) {
	c.Helper()
	c.newJob("plain", calls...).enqueue().completes(trace)
}

var mailboxScenarios = []stepScenario{
	{"mailbox: each value is received once, in order", func(c *stepCase) {
		j := c.newJob("chat", receive("a"), receive("b"), receive("b"), awaitGo, closeMailbox, closeMailbox).enqueue()
		j.waitsFor("a")
		c.asClient(`sent=false sent=true sent=false sent=false`, j.mail(1).withID("x"), j.mail(9).withID("x"), j.mail(map[string]int{"n": 2}), j.mail(3))
		j.waitsFor("go")
		c.asClient(`sent=false sent=false unread=[3,null]`, j.mail(3), j.mail(nil), j.listUnread())
		j.signal("go", nil)
		j.ends("completed")
		require.Equal(c, `a=1 b={"n":2} b=3 go late=[3,null] late=[]`, j.lastRun())
		c.asClient(`sent=true sent:409 unread=[]`, j.mail(1).withID("x"), j.mail(4).caught(), j.listUnread())
	}},
	{"mailbox: a value from the last step is returned, and a later one is refused", func(c *stepCase) {
		j := c.newJob("chat")
		refused := do("refused", func() { assert.Equal(c, http.StatusConflict, j.post(2)) })
		j.replace(plainStep("answer", j.posting(1)), closeMailbox, plainStep("hand-over", refused), failTimes("flaky", 1))
		j.enqueue().completes(`(answer) post-1 answer late=[1] (hand-over) refused hand-over flaky | answer late=[1] hand-over flaky`)
	}},
	{"mailbox: unread values make a dead letter of a function that returns", func(c *stepCase) {
		j := c.newJob("chat")
		j.replace(plainStep("answer", j.posting(1)))
		j.enqueue().fails(`unread values in its mailbox \(1\): call (close_m|[cC]loseM)ailbox`)
		require.Equal(c, 1, j.runCount())
		c.asClient(`sent:409 unread=[1]`, j.mail(2).caught(), j.listUnread())
		j.replace(plainStep("answer"), receive("a"), receive("b"))
		j.redrive()
		j.waitsFor("b")
		j.post(3)
		j.ends("completed")
		require.Equal(c, `answer a=1 b=3`, j.lastRun())
	}},
	{"mailbox: a job does not complete if its worker fails to close the mailbox", func(c *stepCase) {
		j := c.newJob("chat")
		j.replace(j.intercept(func(server http.Handler, w http.ResponseWriter, r *http.Request) {
			if actionOf(r) == "end-mailbox" && j.runCount() == 1 {
				w.WriteHeader(http.StatusForbidden)
				return
			}
			server.ServeHTTP(w, r)
		}), plainStep("answer", j.posting(1)))
		j.enqueue().fails(`unread values in its mailbox \(1\)`)
		require.Equal(c, 2, j.runCount())
	}},
	{"mailbox: a timeout is replayed without taking a value, and a redrive repeats it", func(c *stepCase) {
		j := c.newJob("chat", receive("a").withMs(briefMs).caught(), plainStep("remind"), receive("b").withMs(briefMs)).enqueue()
		j.fails(`SignalTimeout|has not arrived`)
		j.post(1)
		j.redrive()
		j.ends("completed")
		require.Equal(c, `a:SignalTimeout remind b=1`, j.lastRun())
	}},
	{"mailbox: a redrive keeps a timeout that later calls have followed", func(c *stepCase) {
		for _, later := range []op{receive("b"), closeMailbox} {
			j := c.newJob("chat")
			poll := try(receive("a").withMs(briefMs)).except(note("timeout"))
			j.replace(poll, j.posting(1), later, dead("no"))
			j.enqueue().fails(`no`)
			j.replace(poll, later)
			j.redrive()
			j.ends("completed")
			require.Regexp(c, `^timeout (b=1|late=\[1\])$`, j.lastRun())
		}
	}},
	{"mailbox: a rewind puts back the values and opens the mailbox", func(c *stepCase) {
		j := c.newJob("chat")
		j.replace(plainStep("begin", j.posting(1), j.posting(2), j.posting(3)), receive("a"), receive("b"), closeMailbox, dead("no"))
		j.enqueue().fails(`no`)
		j.replace(plainStep("begin"), receive("a"), awaitGo, closeMailbox)
		j.rewind("b")
		require.Equal(c, http.StatusOK, j.post(4))
		j.signal("go", nil)
		j.ends("completed")
		require.Equal(c, `begin a=1 go late=[2,3,4]`, j.lastRun())
	}},
	{"mailbox: the hook of a canceled job reads the unread values", func(c *stepCase) {
		j := c.newJob("chat")
		j.replace(plainStep("answer", j.posting(1), j.posting(2), do("cancel", j.cancel)), receive("a"))
		hook := j.cancelHook(ask("read", func(int) []op { return []op{j.mail(3).caught(), j.listUnread()} }))
		j.enqueue().ends("canceled")
		require.Equal(c, `read sent:409 unread=[1,2]`, hook.trace())
	}},
	{"mailbox: a canceled job whose function returns completes only without unread values", func(c *stepCase) {
		empty, full := c.newJob("chat"), c.newJob("chat")
		empty.replace(do("cancel", empty.cancel))
		full.replace(full.posting(1), do("cancel", full.cancel))
		hook := full.cancelHook(ask("read", func(int) []op { return []op{full.listUnread()} }))
		empty.enqueue().ends("completed")
		full.enqueue().ends("canceled")
		require.Equal(c, `read unread=[1]`, hook.trace())
	}},
	{"mailbox: a value commits or rolls back with the sender's transaction, also for a delayed job", func(c *stepCase) {
		j := c.newJob("chat", receive("a"), closeMailbox)
		j.enqueueWith(wire.NewJob{DelayMs: new(int64(hourMs))})
		c.run(transaction("first", j.mail(1), dead("no")).caught(), transaction("second", j.mail(2).withID("x"), j.mail(9).withID("x"), j.mail(3))).
			completes(`(first) sent=false first:StepFailed (second) sent=false sent=true sent=false second=false`)
		c.update(`UPDATE queen.log_timers SET fire_at = now() WHERE transaction_id = '` + j.status().TransactionID + `'`)
		j.completes(`a=2 late=[3]`)
	}},
	{"mailbox: a call whose response is lost takes its values once", func(c *stepCase) {
		j := c.newJob("chat")
		var requests atomic.Int32
		j.replace(j.intercept(func(server http.Handler, w http.ResponseWriter, r *http.Request) {
			if actionOf(r) != "await" || requests.Add(1)%2 == 0 {
				server.ServeHTTP(w, r)
				return
			}
			server.ServeHTTP(httptest.NewRecorder(), r)
			w.WriteHeader(http.StatusBadGateway)
		}), j.posting(1), j.posting(2), j.posting(3), receive("a"), receive("b"), closeMailbox)
		j.enqueue().completes(`start post-1 post-2 post-3 a=1 b=2 late=[3]`)
		require.EqualValues(c, 6, requests.Load())
	}},
	{"mailbox: constant senders lose no value, and do not keep the job from ending", func(c *stepCase) {
		j := c.newJob("chat", receive("a"), receive("a"), receive("a"), closeMailbox).enqueue()
		var accepted [3][]any
		var senders sync.WaitGroup
		for i := range accepted {
			senders.Go(func() {
				for value := float64(i); j.post(value) == http.StatusOK; value += 3 {
					accepted[i] = append(accepted[i], value)
				}
			})
		}
		senders.Wait()
		j.ends("completed")
		var read [3][]any
		received := j.valuesOf("a")
		for _, value := range append(received[len(received)-3:], j.valuesOf("late")[0].([]any)...) {
			sender := int(value.(float64)) % 3
			read[sender] = append(read[sender], value)
		}
		require.Equal(c, accepted, read)
	}},
	{"mailbox: the values of an encrypted task are stored encrypted", func(c *stepCase) {
		c.query(`SELECT queen.configure_queue_v1('secret-chat', '{"encryptionEnabled": true}', 'merge')::text`)
		j := c.newJob("secret-chat", receive("a"), awaitGo, closeMailbox).enqueue()
		c.asClient(`sent=false sent=false`, j.mail("classified 1"), j.mail("classified 2"))
		j.waitsFor("go")
		c.asClient(`unread=["classified 2"]`, j.listUnread())
		c.run(transaction("a", j.mail("classified 3")).withRetryLimit(0)).fails(`the queue is encrypted`)
		j.signal("go", nil)
		j.ends("completed")
		require.Equal(c, `a="classified 1" go late=["classified 2"]`, j.lastRun())
		require.NotContains(c, c.query(`SELECT queen.get_journal_v1($1)::text`, j.reference())[0], "classified")
	}},
	{"mailbox: a job has passed a patch if it has begun to receive, but not if a value has only arrived", func(c *stepCase) {
		arrived, received := c.newJob("chat", awaitGo, receive("a")).enqueue(), c.newJob("chat", receive("a"), awaitGo).enqueue()
		arrived.waitsFor("go")
		arrived.post(1)
		received.post(1)
		require.Equal(c, `go check=true (fraud) fraud a=1`, arrived.resumeWith(awaitGo, fraudCheck, receive("a")))
		require.Equal(c, `check=false a=1 go`, received.resumeWith(fraudCheck, receive("a"), awaitGo))
	}},
	{"mailbox: mistakes", func(c *stepCase) {
		c.run(receive("a").caught()).fails(`needs? a task with .*[mM]ailbox`)
		c.newJob("chat", plainStep("a", closeMailbox)).enqueue().fails(`cannot contain`)
		c.newJob("chat", closeMailbox, receive("a").caught()).enqueue().fails(`has closed its mailbox`)
		without, j := c.run(awaitGo), c.newJob("chat", receive("a")).enqueue()
		c.asClient(`sent:409 sent:413 sent=false`, without.mail(1).caught(), j.mail(strings.Repeat("x", 1<<20)).caught(), j.mail(1))
		j.ends("completed")
	}},
}
