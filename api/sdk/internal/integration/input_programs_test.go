package integration

import (
	"context"
	"math"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"regent.local/regent/api/sdk/go"
)

// batcher pushes five messages in one batch. The second is invalid, and the scenario decides about the fourth.
func (p program) batcher() {
	batcher := regent.NewBatcher[any](p.c, "q", 5, 200*time.Millisecond)
	items := []regent.Item[any]{{Value: 1}, {Value: 2, Partition: "\x01"}, {Value: math.NaN()}, {Value: strings.Repeat("x", 3000)}, {Value: 5}}
	outcomes := make([]any, len(items))
	var callers sync.WaitGroup
	for i, item := range items {
		callers.Go(func() { outcomes[i] = outcome(batcher.Push(p, item)) })
	}
	callers.Wait()
	batcher.Close()
	say(outcomes...)
}

// inputs makes each call over HTTP and, where it can, in the database.
func (p program) inputs() {
	conn := must(pgx.Connect(p, p.DSN))
	defer conn.Close(p)
	for _, item := range []regent.Item[any]{
		{Value: 1}, {Value: 2, ID: "0", Partition: "17"}, {Value: 3, ID: "caf\xe9"}, {Value: 4, Partition: "caf\xe9"},
		{Value: 5, Headers: &regent.Headers{"a": "caf\xe9"}}, {Value: []float64{math.NaN()}},
	} {
		say(outcome(second(regent.Push(p, p.c, "q", item, item))), outcome(p.pushInTransaction(conn, "sql", item, item)))
	}
	kv, timers := regent.NewKV[any](p.c, "n"), regent.NewTimers(p.c, "later")
	say(outcome(second(kv.Put(p, "caf\xe9", 1))), outcome(second(kv.Put(p, "k", math.Inf(1)))))
	say(outcome(second(timers.Schedule(p, regent.Timer{Key: "caf\xe9"}))), outcome(second(timers.Schedule(p, regent.Timer{Key: "k"}))))
}

// start consumes as a new group for each value of From, until the first message.
func (p program) start() {
	for _, from := range []string{"newest", "earliest", "latest"} {
		ctx, stop := context.WithCancel(p)
		first := 0
		err := regent.Consume(ctx, p.c, "q", regent.Consumer{Group: from, From: from}, func(_ context.Context, m regent.Message[job]) error {
			first = m.Value.N
			stop()
			return nil
		})
		stop()
		say(from, outcome(err), first)
	}
}

// slashes uses names that a proxy may change.
func (p program) slashes() {
	get := func(queue, key string) string {
		timer, err := regent.NewTimers(p.c, queue).Get(p, key)
		if err == nil && !timer.Found {
			return "absent"
		}
		return outcome(err)
	}
	must(regent.NewTimers(p.c, "a/b").Schedule(p, regent.Timer{Key: "k", Delay: time.Hour}))
	must(regent.NewTimers(p.c, "c").Schedule(p, regent.Timer{Key: "d/e", Delay: time.Hour}))
	must(regent.Push(p, p.c, "q/partition/Default", regent.Item[int]{Value: 1}))
	ctx, stop := context.WithCancel(p)
	defer stop()
	err := regent.Consume(ctx, p.c, "q/partition/Default", regent.Consumer{}, func(context.Context, regent.Message[any]) error {
		stop()
		return nil
	})
	say(get("a/b", "k"), get("c", "d/e"), outcome(err))
}

// streamSteps sums the stream's input with Next and Commit.
func (p program) streamSteps() {
	stream := must(regent.NewStream[int, int](p, p.c, "s", "q", regent.StreamOptions{}))
	for total := 0; total < 7; {
		cycle := must(stream.Next(p))
		for _, m := range cycle.Messages {
			cycle.Put("total", cycle.State["total"]+m.Value)
		}
		check(stream.Commit(p, cycle))
		total = cycle.State["total"]
		say(total)
	}
}

func (p program) bigCounter() {
	kv := regent.NewKV[int64](p.c, "n")
	must(kv.IncrementInt(p, "k", 1<<53+1))
	say(must(kv.IncrementInt(p, "k", 2)).Value)
}

// noAnswer calls a server that does not respond.
func (p program) noAnswer() {
	c := must(regent.New(p.URL, regent.WithTries(2), regent.WithTimeout(300*time.Millisecond)))
	batcher := regent.NewBatcher[int](c, "q", 1, 0)
	say(outcome(batcher.Push(p, regent.Item[int]{})), outcome(second(regent.NewKV[int](c, "n").Put(p, "k", 1))))
	batcher.Close()
}

// timersAt sets timers for a time in each way, and then one with a delay too.
func (p program) timersAt() {
	at := time.Date(2001, 2, 3, 9, 35, 6, 789e6, time.FixedZone("", 19800))
	timers := regent.NewTimers(p.c, "later")
	var tx regent.Transaction
	tx.Schedule("later", regent.Timer{Key: "transaction", At: at})
	conn := must(pgx.Connect(p, p.DSN))
	defer conn.Close(p)
	say(outcome(second(timers.Schedule(p, regent.Timer{Key: "timer", At: at}))), outcome(second(p.c.Commit(p, &tx))))
	check(pgx.BeginFunc(p, conn, func(tx pgx.Tx) error {
		within, both := regent.WithinPgx(p.c, tx), regent.Timer{Key: "both", At: at, Delay: time.Second}
		say(outcome(second(timers.Schedule(p, both))), outcome(second(within.Schedule(p, "later", both))))
		return second(within.Schedule(p, "later", regent.Timer{Key: "within", At: at}))
	}))
}

// messageKeys gives a message key to a timer in each way and to a schedule, and then pushes with a priority.
func (p program) messageKeys() {
	timer := func(key string) regent.Timer { return regent.Timer{Key: key, Delay: time.Hour, MessageKey: "é"} }
	var tx regent.Transaction
	tx.Schedule("later", timer("transaction"))
	say(outcome(second(regent.NewTimers(p.c, "later").Schedule(p, timer("timer")))), outcome(second(p.c.Commit(p, &tx))))
	say(outcome(second(regent.NewSchedules(p.c, "later").Set(p, regent.Schedule{Name: "s", Cron: "@yearly", MessageKey: "é"}))))
	conn := must(pgx.Connect(p, p.DSN))
	defer conn.Close(p)
	check(pgx.BeginFunc(p, conn, func(tx pgx.Tx) error {
		within := regent.WithinPgx(p.c, tx)
		say(outcome(second(within.Schedule(p, "later", timer("within")))),
			outcome(second(within.Push(p, "jobs", regent.Item[any]{Priority: regent.PriorityHigh}))))
		return nil
	}))
}
