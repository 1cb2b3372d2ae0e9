package console

import (
	"cmp"
	"net/http"
	"strconv"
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
	if r.queue() == "" {
		return ui.Dialog{Title: "Delete queue", Body: ui.Paragraph("A queue without a name can be deleted only through SQL, with queen.delete_queue_v1.")}, nil
	}
	q, err := get[wire.QueueDeletionPreview](r, apiPath("resources/queues/%s/deletion-preview", r.queue()), nil)
	if err == nil {
		err = declareQueueLosses(r, q)
	}
	effect := "This permanently deletes the queue with its messages, dead letters and group positions."
	figures := []ui.Fact{ui.Labeled("Messages", ui.Count(q.Messages)), ui.Labeled("Pending", ui.Count(q.Pending))}
	if q.IsTask {
		effect = "This permanently deletes the task with its jobs, their results, and its schedules. Its next job or worker creates it again."
		figures = []ui.Fact{ui.Labeled("Stored jobs", ui.Count(q.Messages)), ui.Labeled("Unfinished", ui.Count(q.UnfinishedJobs)),
			ui.Labeled("Delayed jobs", ui.Count(q.Timers)), ui.Labeled("Schedules", ui.Count(q.Schedules))}
	}
	figures = append(figures, ui.Labeled("Dead letters", ui.Count(q.DeadLetters)))
	if !q.IsTask || q.Groups > 1 { // the group of its workers is a part of a task
		figures = append(figures, ui.Labeled("Groups", ui.Count(q.Groups)))
	}
	return ui.Dialog{
		Title: "Delete " + r.kind() + " " + ui.DisplayName(r.queue()), Submit: "Delete " + r.kind(), Danger: true,
		Command: command("queue delete", []string{r.queue()}, "--yes"),
		Body: ui.Join(ui.Notice(ui.Danger, effect), ui.Figures(figures...),
			ui.If(q.Approximate, ui.Paragraph(tooLargeToCount)),
			ui.If(q.Unarchived > 0, ui.Notice(ui.Danger, "The archive lacks "+ui.Plural(q.Unarchived, "message")+" of this queue.")),
			ui.If(q.StreamStateKeys > 0, ui.Notice(ui.Danger, "The stream queries that read it lose "+ui.Plural(q.StreamStateKeys, "key")+" of state.")),
			ui.If(!q.IsTask && q.Timers+q.Schedules > 0, ui.Notice(ui.Warning,
				ui.Plural(q.Timers, "timer")+" and "+ui.Plural(q.Schedules, "schedule")+" stay, and will create the queue again.")),
			exportQueueFirst(r.queue(), q.IsTask)),
	}, err
}

// declareQueueLosses keeps a deletion from including what an export from its dialog may lack.
func declareQueueLosses(r *request, q wire.QueueDeletionPreview) error {
	newest, err := get[wire.DeadLetterPage](r, "dlq/search", params("queue", r.queue(), "limit", "1", "preview", "true"))
	var failedAt int64 // a count would miss one that has taken the place of another
	if len(newest.Messages) > 0 {
		failedAt = newest.Messages[0].FailedAt.UnixMicro()
	}
	r.atMost("failedAt", failedAt, "further dead letters arrived")
	r.atMost("deadLetters", q.DeadLetters, "further dead letters arrived")
	arrived := "further messages arrived"
	if q.IsTask {
		arrived = "further jobs were enqueued"
		r.atMost("timers", q.Timers, arrived)
		r.atMost("schedules", q.Schedules, "a schedule was created")
	}
	r.atMost("messages", q.Messages, arrived)
	// Retention can keep the total constant. What is pending depends on the groups, so it is not compared after one is deleted.
	r.atMost("pending "+strconv.FormatInt(q.Groups, 10), q.Pending, "more became pending")
	r.atMost("groups", q.Groups, "another group began to read it")
	r.atMost("state", q.StreamStateKeys, "its stream queries stored more state")
	return err
}

const tooLargeToCount = "The queue is too large to count, so these numbers are from the last statistics refresh."

func deleteQueue(r *request) (outcome, error) {
	kind := r.kind()
	result, err := call[wire.DeleteQueueResponse](r, http.MethodDelete, apiPath("resources/queues/%s", r.queue()), nil)
	return outcome{summary: cmp.Or(result.Message, "Deleted "+kind+" "+ui.DisplayName(r.queue())+"."), location: kind + "s"}, err
}
