package integration

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
)

// A program is what a worker runs instead of consuming. It prints its results as lines that start with "say".
// ts/scenarios/programs.ts and python/test/programs.py have the same programs.
type program struct {
	context.Context
	workerConfig
	c *regent.Client
}

var programs = map[string]func(program){
	"headers": program.headers, "outboxHeaders": program.outboxHeaders, "controls": program.controls, "redrive": program.redrive,
	"batcher": program.batcher, "inputs": program.inputs, "start": program.start, "slashes": program.slashes, "streamSteps": program.streamSteps,
	"adminPage": program.adminPage, "storedReferences": program.storedReferences,
	"remoteSite": program.remoteSite, "remoteWorker": program.remoteWorker,
	"bigCounter": program.bigCounter, "noAnswer": program.noAnswer, "timersAt": program.timersAt, "messageKeys": program.messageKeys, "registrations": program.registrations,
	"relayBytes": program.relayBytes, "streamBytes": program.streamBytes, "site": program.site, "fleet": program.fleet,
	"sharedPushes": program.sharedPushes, "echoWorker": program.echoWorker, "scripts": program.scripts, "sagas": program.sagas,
}

func say(words ...any) { fmt.Println(append([]any{"say"}, words...)...) }

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// outcome returns "ok", the status of an error response, or "error".
func outcome(err error) string {
	if response, ok := errors.AsType[*regent.Error](err); ok {
		return fmt.Sprint(response.Status)
	}
	if err != nil {
		return "error"
	}
	return "ok"
}

func second[T any](_ T, err error) error { return err }

// headers sends a message with a header in each way that uses HTTP, and one without.
func (p program) headers() {
	item := func(via string) regent.Item[any] {
		return regent.Item[any]{Value: job{Do: "headers"}, Headers: &regent.Headers{"via": via}}
	}
	timer := func(via string) regent.Timer { return regent.Timer{Key: via, Value: 1, Headers: item(via).Headers} }
	say(outcome(second(regent.Push(p, p.c, "q", regent.Item[any]{Value: job{Do: "headers"}, Headers: &regent.Headers{}}))))
	say(outcome(second(regent.Push(p, p.c, "q", item(`push é"`)))))
	say(outcome(regent.NewBatcher[any](p.c, "q", 1, 0).Push(p, item("batcher"))))
	var pushing, scheduling regent.Transaction
	pushing.Push("q", item("transaction"))
	say(outcome(second(p.c.Commit(p, &pushing))))
	scheduling.Schedule("later", timer("scheduling"))
	say(outcome(second(p.c.Commit(p, &scheduling))))
	say(outcome(second(regent.NewTimers(p.c, "later").Schedule(p, timer("timer")))))
	stream := must(regent.NewStream[any, any](p, p.c, "s", "in", regent.StreamOptions{}))
	cycle := must(stream.Next(p))
	cycle.Push("q", item("stream from "+cycle.Messages[0].Headers["via"]))
	say(outcome(stream.Commit(p, cycle)))
}

func (p program) pushInTransaction(conn *pgx.Conn, queue string, items ...regent.Item[any]) error {
	return pgx.BeginFunc(p, conn, func(tx pgx.Tx) error { return second(regent.WithinPgx(nil, tx).Push(p, queue, items...)) })
}

func (p program) outboxHeaders() {
	conn := must(pgx.Connect(p, p.DSN))
	defer conn.Close(p)
	plain := regent.Item[any]{Value: job{Do: "headers"}, Headers: &regent.Headers{}}
	say(outcome(p.pushInTransaction(conn, "q", plain)))
	say(outcome(p.pushInTransaction(conn, "q", plain, regent.Item[any]{Value: plain.Value, Headers: &regent.Headers{"via": `outbox é"`}})))
}

func (p program) controls() {
	queue := regent.NewQueue(p.c, "a/b")
	show := func(c rest.GroupControls, err error) {
		check(err)
		concurrency, rate := "-", "-"
		if c.MaxConcurrency != nil {
			concurrency = fmt.Sprint(*c.MaxConcurrency)
		}
		if c.RateLimit != nil {
			rate = fmt.Sprintf("%d/%d", c.RateLimit.Messages, c.RateLimit.PerSeconds)
		}
		say(c.ConsumerGroup, c.Paused, c.QueuePaused, concurrency, rate)
	}
	group := queue.Group("g")
	say(outcome(second(group.Controls(p))))
	must(queue.Configure(p, rest.ConfigureOptions{RetryLimit: new(int32(7)), LeaseTime: new(int32(9))}))
	options := must(queue.Configure(p, rest.ConfigureOptions{}, "retryLimit")).Options
	say(options.RetryLimit, options.LeaseTime)
	show(group.SetControls(p, regent.Paused(true), regent.MaxConcurrency(4), regent.RateLimit(10, 2)))
	show(group.SetControls(p, regent.NoMaxConcurrency()))
	say(must(queue.Pause(p)).Paused)
	show(group.SetControls(p, regent.Paused(false), regent.NoRateLimit()))
	say(must(queue.Resume(p)).Paused)
	show(queue.Group("").Controls(p))
	say(outcome(second(group.SetControls(p, regent.MaxConcurrency(0)))))
}

func (p program) redrive() {
	queue := regent.NewQueue(p.c, "q")
	for range 2 {
		say(outcome(queue.Group("g").DeadLetter(p, "a", 0, "blocked")))
	}
	for _, options := range []regent.RedriveOptions{{Partition: "\x00"}, {Partition: "a", AllGroups: true}, {Group: "g"}} {
		total, err := queue.Redrive(p, options)
		say(outcome(err), total.Moved)
	}
}
