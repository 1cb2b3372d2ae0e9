// The compiler must refuse exactly the lines that end with "wrong".
package main

import (
	"context"

	"github.com/jackc/pgx/v5/pgxpool"

	regent "regent.local/regent/api/sdk/go"
)

type email struct{ To string }

func send(context.Context, regent.Message[email]) (int, error) { return 0, nil }

var task = regent.NewTaskWithOutput("emails", regent.TaskOptions[email]{}, send)

func use(ctx context.Context, c *regent.Client, pool *pgxpool.Pool) {
	job, _ := task.Enqueue(ctx, c, email{})
	task.Enqueue(ctx, c, "a@example.com")                                  // wrong
	task.EnqueueWith(ctx, c, &email{}, regent.EnqueueOptions{})            // wrong
	task.Enqueue(ctx, pool, email{})                                       // wrong
	regent.NewTaskWithOutput("t", regent.TaskOptions[int]{}, send)         // wrong
	_ = regent.TaskOptions[email]{OrderBy: func(int) string { return "" }} // wrong
	var number int
	var text string
	number, _ = job.Wait(ctx)
	text, _ = job.Wait(ctx) // wrong
	print(number, text)
}

func main() {}
