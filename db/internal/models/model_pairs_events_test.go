package models

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	generated "regent.local/regent/db"
	"regent.local/regent/db/internal/enginetest"
)

// startWorker subscribes the task's group as its first pop does. Until an event needs a worker, there is none.
func (r *pairsRun) startWorker() {
	if !r.isSubscribed {
		r.exec(`SELECT queen.log_subscribe_v1('q', $1, 'all', p_conflation => $2)`, r.main, r.conflates)
		r.isSubscribed = true
	}
}

// runningJob returns a job that a worker has. If there is none, it removes one obstacle after another.
func (r *pairsRun) runningJob() *progress {
	r.resume()
	r.startWorker()
	for try := 0; len(r.liveLeases(r.main)) == 0 && !r.claim(r.main, "separate"); try++ {
		require.Less(r.t, try, 8, "no job starts")
		isScheduled := slices.ContainsFunc(r.jobs, (*enqueued).isScheduled)
		if !isScheduled && !slices.ContainsFunc(r.messages(), func(m *storedMessage) bool { return r.isUnfinished(m.in(r.main)) }) {
			r.request("on")
			continue
		}
		r.exec(`SELECT queen.retry_jobs_step_v1('{"queue": "q"}')`)
		r.retryWaiting()
		for _, m := range r.messages() {
			m.in(r.main).postponedUntil = 0
		}
		if isScheduled || try > 1 {
			r.wait(1)
		}
	}
	return r.held(r.liveLeases(r.main)[0])[0]
}

func (r *pairsRun) endAttempt(status string, delayMs *int32) {
	r.acknowledgeAs(r.runningJob(), status, delayMs)
}

func (r *pairsRun) acknowledgeAs(p *progress, status string, delayMs *int32) {
	arg := generated.AckParams{TenantID: enginetest.Tenant, ConsumerGroups: []string{r.main}, LeaseIds: []*string{&p.lease.id}, Counts: []int32{1},
		TransactionIds: []string{p.id}, Offsets: []int64{int64(p.offset)}, Statuses: []string{status}, Errors: []*string{nil}}
	arg.PartitionIds = append(arg.PartitionIds, p.partitionID)
	if delayMs != nil {
		arg.RetryAfterMs = []int32{*delayMs}
	} else if status != "completed" {
		arg.Errors[0] = new("it has failed")
	}
	r.setOutput(p)
	rows, err := r.q.Ack(r.ctx, arg)
	require.NoError(r.t, err)
	r.note("ack %s as %s: %+v", p, status, rows)
	require.True(r.t, rows[0].Success)
	isLast := r.code.hasNoRetries || r.hasPassed(p.expires)
	require.Equal(r.t, (status == "dlq" || status == "failed" && isLast) && !r.isCanceled(p), rows[0].Dlq, "whether %s has failed for good", p)
	r.applyAck(p, status, arg.Errors[0], rows[0].Dlq)
	r.readLetters()
	r.expireJobs()
}

func (r *pairsRun) postpone() {
	p := r.runningJob()
	r.acknowledgeAs(p, "unstarted", new(int32(pairsPostponement.Milliseconds())))
	p.postponedUntil = r.now + pairsPostponement
}

func (r *pairsRun) deadLetter() {
	for len(r.letters) == 0 {
		r.endAttempt("dlq", nil)
	}
}

// redriveAll redrives the dead letters one by one. One may stay only if its job is canceled or another does its work, and
// the caller must be told which.
func (r *pairsRun) redriveAll() {
	for _, l := range slices.Clone(r.letters) {
		var result, partition, reason string
		redrive := func(call string) {
			require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT s.result, s.partition, coalesce(s.error, '')
				FROM queen.log_dlq d, queen.`+call+` s WHERE d.id = $1`, l.id).Scan(&result, &partition, &reason))
			r.note("redrive %s: %s %s", l.progress, result, reason)
		}
		redrive(`redrive_dead_letters_step_v1('q', p_from => d.failed_at, p_max_rows => 1)`)
		if result == "caught" {
			excuse(r.t, "Caught children")
			require.True(r.t, r.mayBeCaught(l.job), "no parent has continued without %s", l.progress)
			if redrive(`replay_dead_letter_v1(d.id)`); result == "moved" {
				r.recordMoved(l, partition)
			}
			continue
		}
		isCanceled := len(l.canceled) > 0 && !l.deleted && r.isCanceled(l.in(r.main))
		isReplaced := r.hasNewerRequest(l.storedMessage) || r.hasCompletedNewer(l.storedMessage)
		if !isReplaced && strings.Contains(reason, "redrive it by its id") {
			excuse(r.t, "Redrives under `one_run_per`") // the remedy that it names must work
			require.True(r.t, slices.ContainsFunc(r.logs[l.partition][l.requested+1:], func(m *storedMessage) bool {
				return m.deleted || r.isLeased(m.in(r.main)) // a canceled job that still runs can complete
			}), "no job has replaced %s", l.progress)
			redrive(`replay_dead_letter_v1(d.id)`)
		}
		switch {
		case isCanceled:
			excuse(r.t, "Dead letters that stay")
			require.Contains(r.t, reason, "has been canceled")
			continue
		case isReplaced:
			excuse(r.t, "Redrives under `one_run_per`")
			require.Contains(r.t, reason, "a newer job of its key has replaced it")
			continue
		case result != "moved":
			excuse(r.t, "Dead letters that stay")
			require.NotNil(r.t, r.holderOf(l.key), "%s is not redriven", l.progress)
			require.Contains(r.t, reason, "an unfinished job has its unique key")
			continue
		}
		r.recordMoved(l, partition)
	}
}

// recordMoved follows a dead letter to the end of a partition.
func (r *pairsRun) recordMoved(l letter, partition string) {
	r.readLog(partition)
	moved := r.logs[partition][len(r.logs[partition])-1]
	r.checkRedrivenKey(l.key, "moved", moved)
	if l.key != "" {
		require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT queen.reference_v1('q', $1, $2, $3)`, partition, moved.id, moved.offset).Scan(&r.holders[l.key].reference))
	}
	r.recordRedrive(slices.Index(r.letters, l), moved, true)
}

// hasCompletedNewer reports whether a later job with the one_run_per key of a message has completed.
func (r *pairsRun) hasCompletedNewer(m *storedMessage) bool {
	return r.hasOneRunPer(m.partition) && slices.ContainsFunc(r.logs[m.partition], func(other *storedMessage) bool {
		e := other.in(r.main).ending
		return other.requested > m.requested && e != nil && e.state == "completed"
	})
}

func (r *pairsRun) cancelAll() {
	var next *string
	for more := true; more; more = next != nil {
		require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT queen.cancel_jobs_step_v1($1, $2) ->> 'next'`,
			map[string]any{"queue": "q", "consumerGroup": r.main, "state": "scheduled,pending,running,retrying"}, next).Scan(&next))
	}
	for _, j := range r.jobs {
		if e := r.expect(j, r.main); e.states[0] == "scheduled" || e.progress != nil && r.isUnfinished(e.progress) && !j.latest().followsLater {
			r.cancelJob(j, r.main)
		}
	}
}

// repeat sends the last request again, with its id.
func (r *pairsRun) repeat() {
	j := r.newJob(r.values[r.subject])
	j.id = r.subject.id
	r.submit(j)
}

// move enqueues a delayed job, and then again with its id and another time.
func (r *pairsRun) move() {
	for _, delay := range []time.Duration{110 * time.Minute, 50 * time.Minute} {
		j := r.newJob("later")
		j.id, j.due = "moved", r.now+delay
		r.submit(j)
	}
}

// pause lasts until an event needs a running job.
func (r *pairsRun) pause() {
	r.startWorker()
	r.exec(`SELECT queen.pause_queue_v1('q')`)
	r.isPaused = true
	r.claim(r.main, "separate")
}

// hold lets a running job set a hold and return at once. The hold lasts until an event needs a running job, or lets two hours pass.
func (r *pairsRun) hold(kind string) {
	const length = 90 * time.Minute
	p := r.runningJob()
	_, err := r.conn.Exec(r.ctx, `SELECT queen.hold_jobs_v1(p.id, $2, $3, $4, $5)
		FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = 'q' AND p.name = $1`,
		p.partition, p.lease.id, kind, length.Milliseconds(), r.main)
	if kind == "key" && strings.HasPrefix(p.partition, "Default") {
		require.ErrorContains(r.t, err, "no partition key")
		return
	}
	require.NoError(r.t, err)
	r.note("%s holds its %s", p, kind)
	r.heldUntil = map[string]time.Duration{map[string]string{"key": p.partition}[kind]: r.now + length}
	r.acknowledgeAs(p, "unstarted", new(int32(0)))
	r.claim(r.main, "separate")
}

func (r *pairsRun) resume() {
	if r.isPaused || r.heldUntil != nil {
		r.claim(r.main, "separate")
		r.exec(`SELECT queen.resume_queue_v1('q')`)
		r.isPaused, r.heldUntil = false, nil
	}
}

// trySeeks tries to skip every job, and to repeat every job.
func (r *pairsRun) trySeeks() {
	r.startWorker()
	r.refuseSeek(`p_to_end => true`)
	r.refuseSeek(`p_timestamp => '2000-01-01'`)
}

// requestDuringRun asks for the work of a running job again.
func (r *pairsRun) requestDuringRun() {
	r.request(cmp.Or(r.values[r.runningJob().job], "on")) // a bystander has no value
	r.wait(1)
	r.claim(r.main, "separate")
}

// overtake enqueues a delayed or debounced job, and then one without a delay, which still waits when the first is due.
func (r *pairsRun) overtake() {
	way := r.way
	defer func() { r.way = way }()
	draft, final := r.newJob("draft"), r.newJob("final")
	draft.due, final.due = r.now+50*time.Minute, 0
	r.way = pairWay{store: (*pairsRun).debounce}
	if r.chance(40) {
		r.way.store = (*pairsRun).enqueueSingly
	}
	r.submit(draft)
	r.way.store = (*pairsRun).enqueueSingly
	r.submit(final)
	r.wait(1)
}

// addSecondGroup lets another service read the queue, for longer than completed jobs are kept.
func (r *pairsRun) addSecondGroup() {
	if !r.groups[laterGroup] {
		r.subscribe(laterGroup, "all")
		r.expireJobs()
	}
	r.work(laterGroup)
	r.wait(3)
	r.applyRetention()
}

// holdTransaction enqueues a job with an id in a transaction that stays open while other jobs are enqueued and fired.
func (r *pairsRun) holdTransaction() {
	tx, err := r.other.Begin(r.ctx)
	require.NoError(r.t, err)
	defer func() { _ = tx.Rollback(r.ctx) }()
	held := &enqueued{partition: "Default", key: "held", id: "held"}
	if r.code.keyOption != "" {
		held.partition = "c"
	}
	_, err = tx.Exec(r.ctx, `SELECT queen.enqueue_many_v1('q', ARRAY[to_json(i)], $1::jsonb || jsonb_build_object('transactionId', 'held-' || i))
		FROM generate_series(1, 8) i`, r.allOptions(held))
	require.NoError(r.t, err)
	r.enqueueBystander()
	delayed := &enqueued{number: len(r.jobs), partition: r.jobs[len(r.jobs)-1].partition, due: r.now - time.Minute}
	r.jobs = append(r.jobs, delayed)
	r.enqueueSingly([]*enqueued{delayed})
	r.wait(0)
}

// deploy starts a worker whose task has order_by unless it has one_run_per, while a producer still has the first code.
func (r *pairsRun) deploy() {
	r.wait(1) // the earlier workers have stopped
	way := r.way
	r.code, r.way = r.firstCode, pairWay{store: (*pairsRun).enqueueAsClient}
	r.request("old")
	if r.code.keyOption != "order_by" {
		r.orderedFrom = len(r.jobs)
	}
	deployed := r.firstCode
	if !r.conflates {
		deployed.keyOption = "order_by"
	}
	r.code, r.isDeployed = deployed, true
	r.define()
	var ordered bool
	require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT ordered FROM queen.queues WHERE name = 'q'`).Scan(&ordered))
	require.True(r.t, ordered, "the deployed definition is not in force")
	r.code = r.firstCode
	r.repeat()
	r.code = deployed
	r.repeat()
	r.way = way
	r.request("on")
}

func (r *pairsRun) rollBack() {
	if !r.isDeployed {
		r.deploy()
	}
	r.code, r.isDeployed = r.firstCode, false
	r.define()
	r.exec(`SELECT queen.retire_definition_v1('q', 2)`)
}
