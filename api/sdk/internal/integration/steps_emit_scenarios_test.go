package integration

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

func emit(v any) op { return op{Do: "emit", Value: v} }

// emitMany emits count texts without a pause. Each is its number, from 0, padded with spaces to size characters.
func emitMany(count, size int) op { return op{Do: "emitMany", Value: count, Ms: size} }

// readEmitted returns the call with which another job's client reads the items of this one after a cursor, until it has ended.
// They are reported as describeItem does, with a cursor before each.
func (j *scriptedJob) readEmitted(after string) op {
	return op{Do: "emitted", Name: "items", Task: j.task, Reference: j.reference(), ID: after}
}

// describeItem returns STEP:JSON for a value, STEP:retracted or STEP:truncated.
func describeItem(item wire.EmittedItem) string {
	switch {
	case item.Retracted:
		return item.Step + ":retracted"
	case item.Truncated:
		return item.Step + ":truncated"
	}
	return item.Step + ":" + string(item.Value)
}

// An emittedReader reads the items of a job over HTTP, and resumes from the cursor of the last one.
type emittedReader struct {
	job   *scriptedJob
	items []wire.EmittedItem
}

func (j *scriptedJob) newReader() *emittedReader { return &emittedReader{job: j} }

// read returns the items that have been stored since its last call. It does not end the test, so that a script can use it.
func (r *emittedReader) read() string {
	before := len(r.items)
	for hasMore := true; hasMore; {
		update := wire.JobUpdate{Emitted: &wire.EmittedPage{}}
		r.job.c.request("GET", "/jobs/"+r.job.reference()+"/updates?emitted=true&after="+url.QueryEscape(lastCursor(r.items)), nil, &update)
		r.items, hasMore = append(r.items, update.Emitted.Items...), update.Emitted.More
	}
	return strings.Join(mapped(r.items[before:], describeItem), " ")
}

func lastCursor(items []wire.EmittedItem) string {
	if len(items) == 0 {
		return ""
	}
	return items[len(items)-1].Cursor
}

// shown returns what the reader has after it has read everything and applied the retractions.
func (r *emittedReader) shown() []string {
	r.read()
	return afterRetractions(r.items)
}

func afterRetractions(items []wire.EmittedItem) []string {
	var kept []wire.EmittedItem
	for _, item := range items {
		if item.Retracted {
			kept = slices.DeleteFunc(kept, func(earlier wire.EmittedItem) bool { return earlier.Step == item.Step })
		} else {
			kept = append(kept, item)
		}
	}
	return mapped(kept, describeItem)
}

// valuesByStep groups the result of shown.
func valuesByStep(shown []string) map[string][]string {
	values := map[string][]string{}
	for _, item := range shown {
		step, value, _ := strings.Cut(item, ":")
		values[step] = append(values[step], value)
	}
	return values
}

// awaiting returns a call that holds the first run of its job until the reader has received a text, which it sends no sooner.
func (r *emittedReader) awaiting(text string) op {
	return onRun("read "+text, 1, do("reading "+text, func() {
		assert.Eventually(r.job.c, func() bool { return slices.Contains(r.shown(), text) }, waitLimit, millis(20))
	}))
}

// itemsReadBy waits for a job that has performed readEmitted, and returns its items and their cursors.
func itemsReadBy(reader *scriptedJob) (items, cursors []string) {
	reader.ends("completed")
	for _, read := range reader.valuesOf("items")[0].([]any) {
		cursor, item, _ := strings.Cut(read.(string), " ")
		items, cursors = append(items, item), append(cursors, cursor)
	}
	return items, cursors
}

// interceptEmitted returns a call after which the requests with the job's values go to a function.
func (j *scriptedJob) interceptEmitted(with interceptor) op {
	return do("start", func() {
		job := j.status()
		j.c.env.emitInterceptors.Store(jobPlace{*job.PartitionID, *job.Offset}, with)
	})
}

// expireLease ends the lease of a job that is alone in its task, and tells the server.
func (j *scriptedJob) expireLease() {
	_, err := j.c.db.Pool.Exec(j.c.Context(), leaseExpiry(`lease IN (SELECT lease_id FROM queen.log_open_messages WHERE partition_id = $1)`),
		*j.status().PartitionID)
	assert.NoError(j.c, err)
}

// withOwnWorker returns a job whose requests carry the values of no other.
func (c *stepCase) withOwnWorker(task string, hasSteps bool) *scriptedJob {
	c.env.startWorker(c.fixture, scriptTask{Name: task, Steps: hasSteps})
	return c.newJob(task)
}

var emitScenarios = []stepScenario{
	{"emit: a reader begins before the job, gets the values while it runs, and can resume from each", func(c *stepCase) {
		j := c.newJob("plain")
		j.replace(emit("a"), emit(nil), j.newReader().awaiting(":null"), emit([]int{1}))
		j.enqueueWith(wire.NewJob{DelayMs: new(int64(briefMs))})
		items, cursors := itemsReadBy(c.newJob("plain", j.readEmitted("")).enqueue())
		require.Equal(c, []string{`:"a"`, `:null`, `:[1]`}, items)
		require.Equal(c, "completed", j.status().State)
		items, _ = itemsReadBy(c.newJob("plain", j.readEmitted(cursors[0])).enqueue())
		require.Equal(c, []string{`:null`, `:[1]`}, items)
		items, _ = itemsReadBy(c.newJob("plain", j.readEmitted(cursors[2])).enqueue())
		require.Empty(c, items)
	}},
	{"emit: a reader continues behind its last item after a failed request", func(c *stepCase) {
		gate, open := c.gate("gate")
		var hasFailed atomic.Bool
		c.url = serveHandler(c.T, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Query().Get("after") == "1" && !hasFailed.Swap(true) {
				open()
				w.WriteHeader(http.StatusBadGateway)
				return
			}
			c.env.server.ServeHTTP(w, r)
		}))
		reader := c.withOwnWorker("reads-on", false)
		j := c.newJob(reader.task, emit(1), gate, emit(2)).enqueue()
		reader.replace(j.readEmitted(""))
		items, _ := itemsReadBy(reader.enqueue())
		require.Equal(c, []string{":1", ":2"}, items)
		require.Equal(c, 1, reader.runCount())
	}},
	{"emit: a retry retracts the values of a job without steps, even if it emits none", func(c *stepCase) {
		for want, again := range map[string]op{":retracted :2": emit(2), ":retracted": value(nil)} {
			j := c.newJob("plain")
			reader := j.newReader()
			j.replace(onRun("first", 1, emit(1), reader.awaiting(":1"), fail("it has failed")), again)
			j.enqueue().ends("completed")
			items, _ := itemsReadBy(c.newJob("plain", j.readEmitted(reader.items[0].Cursor)).enqueue())
			require.Equal(c, want, strings.Join(items, " "))
			require.Equal(c, strings.TrimSpace(strings.TrimPrefix(want, ":retracted")), j.newReader().read())
		}
	}},
	{"emit: only the step that runs again loses its values, even if it emits none", func(c *stepCase) {
		j := c.newJob("flow")
		reader := j.newReader()
		j.replace(plainStep("a", emit(1)),
			plainStep("b", onRun("b fails", 1, emit(2), reader.awaiting("b:2"), fail("it has failed")), emit(3)),
			transaction("c", onRun("c fails", 1, emit(4), reader.awaiting("c:4"), fail("it has failed"))), sleep("nap"))
		j.enqueue().ends("completed")
		require.Equal(c, "c:retracted", reader.read())
		require.Equal(c, []string{"a:1", "b:2", "b:retracted", "b:3", "c:4", "c:retracted"}, mapped(reader.items, describeItem))
		require.Equal(c, "a:1 b:3", j.newReader().read())
	}},
	{"emit: the values are stored before their step is recorded, and those of a last error are kept", func(c *stepCase) {
		j := c.newJob("flow")
		reader := j.newReader()
		stored := func(want string) op { return do(want, func() { assert.Equal(c, want, reader.read()) }) }
		j.replace(plainStep("a", emit(1), emit(2)), stored("a:1 a:2"), transaction("b", emit(3), emit(4)), stored("b:3 b:4"), plainStep("c", emit(5), emit(6), dead("no")))
		j.enqueue().fails("no")
		require.Equal(c, "c:5 c:6", reader.read())

		plain := c.newJob("plain", emit(1), emit(2), dead("no")).enqueue()
		plain.fails("no")
		require.Equal(c, ":1 :2", plain.newReader().read())
	}},
	{"emit: the values are stored before the job's own ack", func(c *stepCase) {
		for _, ack := range []string{"ack", "commitAck"} {
			j := c.newJob("plain", emit(1), emitMany(2500, 0), op{Do: ack}, emit("late"), note("end")).enqueue()
			j.reaches("end")
			j.completes("end")
			require.Len(c, j.newReader().shown(), 2501, ack)
		}
	}},
	{"emit: a rewind retracts the values of the steps that it forgets", func(c *stepCase) {
		j := c.run(plainStep("a", emit(1)), plainStep("b", emit(2)), plainStep("c", emit(3)), dead("no"))
		j.fails("no")
		reader := j.newReader()
		require.Equal(c, "a:1 b:2 c:3", reader.read())
		j.replace(plainStep("a", emit(1)), plainStep("b", emit(4)))
		j.rewind("b")
		j.ends("completed")
		require.Equal(c, "b:retracted c:retracted b:4", reader.read())
	}},
	{"emit: a repeated transaction retracts its values", func(c *stepCase) {
		c.exec(`CREATE SEQUENCE repeats; CREATE FUNCTION repeat_twice() RETURNS trigger LANGUAGE plpgsql AS $$
			BEGIN
				IF nextval('repeats') < 3 THEN RAISE 'a conflict' USING ERRCODE = '40001'; END IF;
				RETURN NULL;
			END $$;
			CREATE CONSTRAINT TRIGGER repeat_twice AFTER INSERT ON effects INITIALLY DEFERRED
			FOR EACH ROW WHEN (NEW.effect = 'repeat') EXECUTE FUNCTION repeat_twice()`)
		j := c.run(transaction("a", write("repeat"), onRun("first", 1, emit(1)), onRun("second", 2, emit(2))), plainStep("b", emit(3)))
		j.ends("completed")
		require.Equal(c, 1, j.runCount())
		require.Equal(c, "b:3", j.newReader().read())
	}},
	{"emit: concurrent steps and jobs each keep the order of many values", func(c *stepCase) {
		const count = 2500
		var jobs []*scriptedJob
		for range 3 {
			jobs = append(jobs, c.run(together(plainStep("a", emitMany(count, 0)), plainStep("b", emitMany(count, 0)))))
		}
		for _, j := range jobs {
			items, _ := itemsReadBy(c.newJob("plain", j.readEmitted("")).enqueue())
			next := map[string]int{}
			for _, item := range items {
				require.Equal(c, fmt.Sprintf(`%.1s:"%d"`, item, next[item[:1]]), item)
				next[item[:1]]++
			}
			require.Equal(c, map[string]int{"a": count, "b": count}, next)
		}
	}},
	{"emit: beyond 16 MiB the values are dropped with one notice, and the job goes on", func(c *stepCase) {
		j := c.newJob("plain", emitMany(20, 1<<20-2), emit(1), note("end")).enqueue()
		j.completes("end")
		items := j.newReader().shown()
		require.Len(c, items, 17)
		require.Equal(c, []string{`:"15`, ":truncated"}, []string{items[15][:4], items[16]})
	}},
	{"emit: an invalid value is an error of the call, and outside a step the call makes a dead letter", func(c *stepCase) {
		j := c.newJob("plain", op{Do: "emitMany", Name: "large", Value: 1, Ms: 1 << 20, Catch: true}, emit(1)).enqueue()
		j.completes("large:error")
		require.Equal(c, ":1", j.newReader().read())

		outside := c.run(plainStep("a"), op{Do: "emit", Name: "outside", Value: 1, Catch: true})
		outside.fails("(?i)emit.*step.*replayed")
		require.Equal(c, 1, outside.runCount())
		require.Empty(c, outside.newReader().read())
	}},
	{"emit: the values of an encrypted task are encrypted", func(c *stepCase) {
		j := c.withOwnWorker("emits-secrets", true)
		c.request("POST", "/configure", map[string]any{"queue": j.task, "options": map[string]any{"encryptionEnabled": true}}, new(any))
		j.replace(transaction("a", emit("hidden text"), value(nil)))
		j.enqueue().ends("completed")
		require.Equal(c, `a:"hidden text"`, j.newReader().read())
		require.Empty(c, c.query(`SELECT step FROM queen.job_emitted WHERE items LIKE '%hidden%'`))
	}},
	{"emit: a request whose response is lost stores its values once", func(c *stepCase) {
		j := c.withOwnWorker("emits-twice", false)
		var requests atomic.Int32
		j.replace(j.interceptEmitted(func(server http.Handler, w http.ResponseWriter, r *http.Request) {
			if requests.Add(1) > 2 {
				server.ServeHTTP(w, r)
				return
			}
			server.ServeHTTP(httptest.NewRecorder(), r)
			w.WriteHeader(http.StatusBadGateway)
		}), emit(1), j.newReader().awaiting(":1"), emit(2))
		j.enqueue().ends("completed")
		require.Equal(c, 1, j.runCount())
		require.Equal(c, ":1 :2", j.newReader().read())
	}},
	{"emit: a step or job whose values are refused runs again", func(c *stepCase) {
		for task, want := range map[string]string{"refused-step": "a:1", "refused-job": ":1"} {
			j := c.withOwnWorker(task, task == "refused-step")
			call := emit(1)
			if task == "refused-step" {
				call = plainStep("a", call).withRetryLimit(0)
			}
			j.replace(j.interceptEmitted(func(server http.Handler, w http.ResponseWriter, r *http.Request) {
				if j.runCount() > 1 {
					server.ServeHTTP(w, r)
					return
				}
				writeResults(w, string(must(json.Marshal(wire.EmitResult{Status: "refused", Error: "the server has no key"}))), 1)
			}), call)
			j.enqueue().ends("completed")
			require.Equal(c, 2, j.runCount())
			require.Equal(c, want, j.newReader().read())
		}
	}},
	{"emit: a refused request fails only the job whose values have caused that", func(c *stepCase) {
		first := c.withOwnWorker("emits-together", false)
		refused, other := c.newJob(first.task), c.newJob(first.task, emit(1), note("emitted"))
		var isSending atomic.Bool
		held := make(chan struct{})
		release := sync.OnceFunc(func() { close(held) })
		defer release()
		first.replace(first.interceptEmitted(func(server http.Handler, w http.ResponseWriter, r *http.Request) {
			isSending.Store(true)
			<-held // so that the other two share the next request
			server.ServeHTTP(w, r)
		}), emit(1))
		refused.replace(refused.interceptEmitted(func(server http.Handler, w http.ResponseWriter, r *http.Request) {
			if refused.runCount() > 1 {
				server.ServeHTTP(w, r)
				return
			}
			w.WriteHeader(http.StatusRequestEntityTooLarge)
		}), emit(1), note("emitted"))
		first.enqueue()
		c.eventually("the first request", isSending.Load)
		refused.enqueue().reaches("emitted")
		other.enqueue().reaches("emitted")
		release()
		other.completes("emitted")
		require.Equal(c, ":1", other.newReader().read())
		refused.completes("start emitted | start emitted")
	}},
	{"emit: the values of a killed worker are retracted", func(c *stepCase) {
		for task, step := range map[string]string{"killed-step": "a", "killed-job": ""} {
			j := c.withOwnWorker(task, step != "")
			reader := j.newReader()
			gate, _ := c.gate("gate")
			calls := []op{onRun("first", 1, emit("half"), reader.awaiting(step+`:"half"`), gate), emit("whole")}
			if step != "" {
				calls = []op{plainStep(step, calls...)}
			}
			j.replace(calls...)
			j.enqueue().reaches("gate")
			killed := *j.status().Worker
			require.NoError(c, c.worker.Process.Kill())
			c.env.startWorker(c.fixture, scriptTask{Name: task, Steps: step != ""})
			c.eventually("the next run", func() bool { // a pop of the killed worker may still wait, and lease the job again
				c.expireLeasesWhere(`lease IN (SELECT lease_id FROM queen.log_open_messages WHERE worker_name = '` + killed + `')`)
				return j.runCount() > 1
			})
			j.ends("completed")
			require.Equal(c, step+":retracted "+step+`:"whole"`, reader.read())
		}
	}},
	{"emit: a reader ends with a canceled job, and has the values of its last step", func(c *stepCase) {
		j := c.newJob("hooked")
		j.replace(plainStep("a", emit(1), do("cancel", j.cancel), emit(2)), plainStep("b", emit(3)))
		items, _ := itemsReadBy(c.newJob("plain", j.enqueue().readEmitted("")).enqueue())
		require.Equal(c, []string{"a:1", "a:2"}, items)
		require.Equal(c, "canceled", j.status().State)
	}},
	{"emit: the values of a lost lease are refused, and its step is not recorded", func(c *stepCase) {
		j := c.withOwnWorker("emits-late", true)
		reader := j.newReader()
		j.replace(plainStep("a", ask("which", func(n int) []op {
			if n > 1 {
				return []op{emit("new")}
			}
			return []op{emit("early"), reader.awaiting(`a:"early"`), do("expire", j.expireLease), emit("late")}
		})))
		j.enqueue().reaches("expire")
		c.env.startWorker(c.fixture, scriptTask{Name: j.task, Steps: true})
		j.ends("completed")
		require.Equal(c, `a:retracted a:"new"`, reader.read())
	}},
}
