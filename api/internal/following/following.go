// Package following serves the requests that wait for the status or the emitted values of a job. One statement at a time looks
// for the news of all of them, so their number does not affect the rate of statements. Any server can answer the next request.
//
// Each statement looks for new values of every job, which costs one index lookup. A status costs far more, so each statement reads
// only those of new requests and those that are oldest: minStatuses, and up to maxStatuses that are older than maxStatusAge.
// A statement has a limited number of answers, which go to the requests that have waited longest for one.
package following

import (
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/panics"
)

const (
	// The pause between two statements grows from shortestPause to longestPause, and starts again when a client begins to follow a
	// job, because many jobs end within milliseconds. It is never shorter than the previous statement.
	shortestPause, longestPause = 10 * time.Millisecond, 60 * time.Millisecond

	// maxStatuses leaves half of a statement's answers to new requests and new values, however many requests are idle.
	minStatuses, maxStatuses = 16, 128
	maxStatusAge             = time.Second
)

// Database runs a call that only reads.
type Database interface {
	Read(context.Context, func(context.Context, db.Querier) error) error
}

// Follower says what a request already knows of its job.
type Follower struct {
	Tenant      uuid.UUID `json:"tenant_id"`
	Reference   string    `json:"reference"`
	Group       string    `json:"consumer_group,omitempty"`
	WantsValues bool      `json:"wants_values,omitempty"`
	After       string    `json:"after,omitempty"`
	Version     string    `json:"-"`
}

// News is the version of a job's status, and for a follower of values the next page.
type News struct {
	Version string
	Page    *Page
}

// Page is a page as the database returns it. Its Items replace those of the embedded type.
type Page struct {
	wire.EmittedPage
	Items []Item `json:"items"`
}

// Item is an item that may be encrypted. Its value is then element Index of the array in the latest Envelope.
type Item struct {
	wire.EmittedItem
	Index    int
	Envelope json.RawMessage
}

// question is a row of queen._job_follower.
type question struct {
	Follower
	IsDue         bool       `json:"is_due,omitempty"`
	JournalID     *uuid.UUID `json:"journal_id,omitempty"`
	JournalOffset *int64     `json:"journal_offset,omitempty"`

	RunningVersion string `json:"running_version,omitempty"` // see streams
}

// answer is a row of log_follow_jobs_v1.
type answer struct {
	News
	JournalID     *uuid.UUID
	JournalOffset *int64
	err           error
}

// isNewTo reports whether the request of f should return.
func (a answer) isNewTo(f Follower) bool {
	return a.err != nil || a.Version != f.Version || a.Page != nil && a.Page.Cursor != cmp.Or(f.After, "0")
}

// waiter is a request that waits. Tracker.mu guards latest, isAnswered and since.
type waiter struct {
	Follower
	latest     answer
	isAnswered bool
	since      time.Time     // of the latest answer, or else of the request
	hasNews    chan struct{} // closed when latest is final
}

// Tracker holds the waiting requests of one server. It is safe for concurrent use.
type Tracker struct {
	database Database
	tasks    *sync.WaitGroup
	log      *slog.Logger
	hurried  chan struct{}
	streams  streams // only run uses it

	mu        sync.Mutex
	waiters   map[*waiter]struct{}
	isRunning bool
	pause     time.Duration
	checkedAt time.Time // when the latest statement ended
	checkTime time.Duration
}

// New returns a Tracker. It has a goroutine in tasks only while requests wait.
func New(database Database, tasks *sync.WaitGroup, log *slog.Logger) *Tracker {
	return &Tracker{database: database, tasks: tasks, log: log, hurried: make(chan struct{}, 1), streams: streams{},
		waiters: map[*waiter]struct{}{}, pause: longestPause}
}

// Waiting returns the number of requests that wait.
func (t *Tracker) Waiting() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.waiters)
}

// Follow returns when a job has news for f, or else after wait or when stopping is closed. A follower without a version never waits.
func (t *Tracker) Follow(ctx context.Context, f Follower, wait time.Duration, stopping <-chan struct{}) (News, error) {
	if f.Version == "" {
		t.hurry()
	} else if wait > 0 {
		w := t.enter(f)
		select {
		case <-w.hasNews:
		case <-time.After(wait):
		case <-stopping:
		case <-ctx.Done():
		}
		if latest, isAnswered := t.leave(w); isAnswered || ctx.Err() != nil {
			return latest.News, cmp.Or(ctx.Err(), latest.err)
		}
	}
	found := t.ask(ctx, []question{{Follower: f, IsDue: true}})[0]
	return found.News, found.err
}

func (t *Tracker) hurry() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.pause = shortestPause
	select {
	case t.hurried <- struct{}{}:
	default:
	}
}

func (t *Tracker) enter(f Follower) *waiter {
	w := &waiter{Follower: f, since: time.Now(), hasNews: make(chan struct{})}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.waiters[w] = struct{}{}
	if !t.isRunning {
		t.isRunning = true
		t.tasks.Go(func() { panics.Restart(context.Background(), t.log, t.run) })
	}
	return w
}

func (t *Tracker) leave(w *waiter) (latest answer, isAnswered bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.waiters, w)
	return w.latest, w.isAnswered
}

// run makes the statements until no request waits.
func (t *Tracker) run(ctx context.Context) {
	for {
		select {
		case <-t.hurried:
			continue
		case <-time.After(t.timeToNextCheck()):
		}
		waiters, questions := t.collect()
		if len(waiters) == 0 {
			return
		}
		began := time.Now()
		t.streams.complete(questions)
		answers := t.ask(ctx, questions)
		t.streams.remember(questions, answers)
		t.deliver(waiters, answers, time.Since(began))
	}
}

func (t *Tracker) timeToNextCheck() time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	return time.Until(t.checkedAt.Add(max(t.pause, min(t.checkTime, maxStatusAge))))
}

// collect returns the waiters for the next statement, with their questions. If there are none, run must return.
func (t *Tracker) collect() (waiters []*waiter, questions []question) {
	t.mu.Lock()
	defer t.mu.Unlock()
	oldestFirst := slices.SortedFunc(maps.Keys(t.waiters), func(a, b *waiter) int { return a.since.Compare(b.since) })
	for i, w := range oldestFirst {
		isDue := !w.isAnswered || i < minStatuses || i < maxStatuses && time.Since(w.since) >= maxStatusAge
		if isDue || w.latest.JournalID != nil {
			waiters = append(waiters, w)
			questions = append(questions, question{Follower: w.Follower, IsDue: isDue, JournalID: w.latest.JournalID, JournalOffset: w.latest.JournalOffset})
		}
	}
	t.isRunning = len(waiters) > 0
	return waiters, questions
}

func (t *Tracker) deliver(waiters []*waiter, answers map[int]answer, took time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.checkedAt, t.checkTime, t.pause = time.Now(), took, min(t.pause+t.pause/2, longestPause)
	for i, found := range answers {
		w := waiters[i]
		w.latest, w.isAnswered, w.since = found, true, t.checkedAt
		if found.isNewTo(w.Follower) {
			delete(t.waiters, w)
			close(w.hasNews)
		}
	}
}

// ask makes one statement, and returns its answers by the index of their question. If it fails, each gets the error.
func (t *Tracker) ask(ctx context.Context, questions []question) map[int]answer {
	var rows []db.JobNewsRow
	err := t.database.Read(ctx, func(ctx context.Context, q db.Querier) error {
		document, err := json.Marshal(questions)
		if err == nil {
			rows, err = q.FollowJobs(ctx, document)
		}
		return err
	})
	answers := map[int]answer{}
	if err != nil {
		for i := range questions {
			answers[i] = answer{err: err}
		}
		return answers
	}
	for _, row := range rows {
		answers[int(row.Follower)] = answerOf(row)
	}
	return answers
}

func answerOf(row db.JobNewsRow) answer {
	found := answer{News: News{Version: row.Version}, JournalID: row.JournalID, JournalOffset: row.JournalOffset}
	if row.Error != nil {
		invalid := wire.BadRequest(*row.Error)
		invalid.Invalid = *row.Field
		found.err = invalid
	} else if row.Page != nil {
		found.err = json.Unmarshal(row.Page, &found.Page)
	}
	return found
}
