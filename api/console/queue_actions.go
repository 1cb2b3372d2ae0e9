package console

import (
	"cmp"
	"net/http"
	"strings"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

func createQueueDialog(*request) (ui.Dialog, error) {
	return ui.Dialog{Title: "Create a queue", Submit: "Create", Body: ui.Join(
		ui.Field{Name: "queue", Label: "Name", Required: true},
		ui.Paragraph("The queue starts with the default options and keeps every message until you configure retention."),
	)}, nil
}

func createQueue(r *request) (outcome, error) {
	name := r.PostForm.Get("queue")
	if name == "" || name != strings.TrimSpace(name) {
		return outcome{}, wire.BadField("Name", "must not be empty, or begin or end with a space")
	}
	if _, err := queueStats(r, name); statusOf(err) != http.StatusNotFound {
		return outcome{}, cmp.Or[error](err, wire.NewError(http.StatusConflict, "", "Queue "+name+" already exists."))
	}
	_, err := post[wire.ConfigureResponse](r, "configure", wire.ConfigureRequest{Queue: name, Options: &wire.ConfigureOptions{}})
	return outcome{summary: "Created queue " + name + ".", location: link("queue", "queue", name)}, err
}

func confirmQueue(r *request) string { return ui.DisplayName(r.queue()) }

func deleteQueueDialog(r *request) (ui.Dialog, error) {
	q, err := queueStats(r, r.queue())
	var task *wire.QueueTask
	if err == nil && r.queue() != "" { // a path cannot name the unnamed queue
		task, err = queueTask(r, r.queue())
	}
	var future ui.Node = ui.Join()
	if task != nil {
		future = ui.Paragraph("It is a task, so this also deletes " + countOfTask(task.Timers, "delayed job") + " and " + countOfTask(task.Schedules, "schedule") + ".")
	}
	return ui.Dialog{
		Title: "Delete queue " + ui.DisplayName(q.Name), Submit: "Delete queue", Danger: true,
		Command: command("queue delete", []string{q.Name}, "--yes"),
		Body: ui.Join(
			ui.Notice(ui.Danger, "This permanently deletes the queue with its messages, dead letters and group positions."),
			future,
			ui.Figures(
				ui.Labeled("Messages", counted(q.CountedAt, ui.Count(q.Messages))),
				ui.Labeled("Pending", counted(q.CountedAt, ui.Count(q.Pending))),
				ui.Labeled("Dead letters", counted(q.CountedAt, ui.Count(q.DeadLetters))),
				ui.Labeled("Groups", counted(q.CountedAt, ui.Count(q.Groups)))),
			ui.Muted(countedAt(q.CountedAt))),
	}, err
}

func countOfTask(n int64, noun string) string {
	if n >= wire.MaxCountedOfTask {
		return "at least " + ui.Plural(n, noun)
	}
	return ui.Plural(n, noun)
}

func deleteQueue(r *request) (outcome, error) {
	result, err := call[wire.DeleteQueueResponse](r, http.MethodDelete, apiPath("resources/queues/%s", r.queue()), nil)
	return outcome{summary: cmp.Or(result.Message, "Deleted queue "+ui.DisplayName(r.queue())+"."), location: "queues"}, err
}
