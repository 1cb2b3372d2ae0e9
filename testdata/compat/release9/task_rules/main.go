// Command task_rules is written against the Go client of release 9.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	regent "regent.local/regent/api/sdk/go"
)

type options = regent.TaskOptions[int]

const day = 24 * time.Hour

var (
	ctx         = context.Background()
	client      = must(regent.New(os.Args[1], regent.WithToken(os.Args[2])))
	queue       = os.Args[3]
	reportQueue = queue + "-report"

	reindex = regent.NewTaskWithOutput(queue+"-reindex", options{}, double)
	report  = regent.NewTaskWithOutput(reportQueue, options{Unique: true, Priority: "high", Expires: day}, double)
	invoice = regent.NewTaskWithOutput(queue+"-invoice", options{OnFailure: giveUp},
		func(ctx context.Context, m regent.Message[int]) (int, error) {
			if m.Value < 0 {
				return 0, regent.ErrDead
			}
			inTransaction(func(tx pgx.Tx) error { return regent.WithinPgx(client, tx).Ack(ctx, m.PoppedMessage) })
			return double(ctx, m)
		})

	failures = make(chan regent.Failure[int], 1)
)

func main() {
	switch arguments := os.Args[4:]; {
	case len(arguments) == 0:
		finish(store())
	case arguments[0] == "store":
		fmt.Println(strings.Join(store(), " "))
	default:
		finish(arguments)
	}
}

func store() []string {
	running := must(report.Enqueue(ctx, client, 0))
	onReport(`SELECT lease_id FROM queen.pop_v1($1, p_lease_seconds => 3600)`, new(string))
	must(running.Cancel(ctx))
	invoiced := must(invoice.Enqueue(ctx, client, 4))
	stop := work()
	must(must(report.Enqueue(ctx, client, 1)).Wait(ctx))
	must(invoiced.Wait(ctx))
	stop()
	must(report.SetSchedule(ctx, client, "leap", "0 6 29 2 *", 3, regent.TaskScheduleOptions{Timezone: "Europe/Berlin"}))
	first := must(reindex.Debounce(ctx, client, "clé", 1, regent.EnqueueOptions{Delay: day}))
	var second *regent.Job[int]
	inTransaction(func(tx pgx.Tx) (err error) {
		second, err = reindex.Debounce(ctx, regent.WithinPgx(client, tx), "clé", 2, regent.EnqueueOptions{Delay: day})
		return err
	})
	return []string{first.Reference(), second.Reference(), invoiced.Reference()}
}

func finish(references []string) {
	first, second := must(reindex.Job(client, references[0])), must(reindex.Job(client, references[1]))
	invoiced := must(invoice.Job(client, references[2]))
	must(regent.NewSchedules(client, reportQueue).Fire(ctx, "leap"))
	var fired string
	var duplicate bool
	onReport(`SELECT reference, duplicate FROM queen.enqueue_v2($1, '3')`, &fired, &duplicate)
	last := must(reindex.Debounce(ctx, client, "clé", 5, regent.EnqueueOptions{Delay: time.Millisecond}))
	fmt.Println("duplicates", duplicate, last.Duplicate())
	fmt.Println("canceling", must(report.Enqueue(ctx, client, 0)).Canceling())
	fmt.Println("output pending", must(invoiced.Status(ctx)).OutputPending)
	must(invoice.EnqueueWith(ctx, client, -1, regent.EnqueueOptions{Headers: regent.Headers{"shop": "Köln"}}))

	stop := work()
	line := []any{"outputs"}
	for _, job := range []*regent.Job[int]{first, second, must(report.Job(client, fired)), invoiced, must(invoice.Enqueue(ctx, client, 6))} {
		line = append(line, must(job.Wait(ctx)))
	}
	fmt.Println(line...)
	fmt.Println("failure", (<-failures).Headers["shop"])
	stop()
}

func double(_ context.Context, m regent.Message[int]) (int, error) { return 2 * m.Value, nil }

func giveUp(_ context.Context, failure regent.Failure[int]) error {
	failures <- failure
	return nil
}

func work() (stop func()) {
	running, cancel := context.WithCancel(ctx)
	ended := make(chan error)
	go func() { ended <- regent.Work(running, client, reindex, report, invoice) }()
	return func() {
		cancel()
		check(<-ended)
	}
}

func onReport(query string, columns ...any) {
	inTransaction(func(tx pgx.Tx) error { return tx.QueryRow(ctx, query, reportQueue).Scan(columns...) })
}

func inTransaction(use func(pgx.Tx) error) {
	conn := must(pgx.Connect(ctx, os.Getenv("DATABASE_URL")))
	defer conn.Close(ctx)
	check(pgx.BeginFunc(ctx, conn, use))
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
