package console

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

const (
	deletionWarning = "Deleted dead letters cannot be redriven or restored."
	maxSelected     = 100
)

// recipientsField asks which groups receive redriven dead letters.
func recipientsField(r *request) ui.Node {
	if r.isOnlyTask() {
		return ui.Paragraph("Each job is enqueued again, and gets all its attempts anew.")
	}
	return ui.Field{Name: "recipients", Label: "Deliver to", Choices: []ui.Choice{{Label: "Only the group that failed"}, {Value: "all", Label: "Every group"}},
		Hint: "Each message is appended to its partition again. With every group, those that already processed it do so a second time; " +
			"the command for that also needs --all-groups."}
}

func recipients(r *request) wire.Recipients {
	return wire.Recipients{AllGroups: r.PostForm.Get("recipients") == "all"}
}

// selection returns the ids of the selected dead letters, oldest first. The list shows the newest first.
func selection(r *request) ([]string, error) {
	ids := slices.Clone(r.query["id"])
	if len(ids) == 0 || len(ids) > maxSelected {
		return nil, wire.BadRequest(fmt.Sprintf("Select between 1 and %d dead letters first.", maxSelected))
	}
	slices.Reverse(ids)
	return ids, nil
}

// redriveWarnings says which of the dead letters a redrive by filters would leave out. Their own redrive does not.
func redriveWarnings(r *request, ids ...string) (ui.Node, error) {
	var caught, needRewind int64
	for _, id := range ids {
		l, err := get[wire.DeadLetter](r, apiPath("dlq/%s", id), nil)
		if statusOf(err) == http.StatusNotFound {
			continue
		} else if err != nil {
			return nil, err
		}
		// Without the times, the summary would read all dead letters of the partition. FailedAt has only milliseconds.
		summary, err := get[wire.DeadLetterSummary](r, "dlq/summary",
			params("queue", l.Queue, "consumerGroup", l.ConsumerGroup, "partition", l.Partition, "transactionId", l.TransactionID,
				"from", timestamp(l.FailedAt.Add(-time.Millisecond)), "to", timestamp(l.FailedAt.Add(time.Millisecond))))
		if err != nil {
			return nil, err
		}
		caught, needRewind = caught+min(summary.Caught, 1), needRewind+min(summary.NeedRewind, 1)
	}
	r.atMost("caught", caught, "a parent continued without its child")
	return ui.Join(
		ui.If(caught > 0, ui.Notice(ui.Danger, "This includes "+ui.Plural(caught, "child job")+" whose parent has continued without it. "+
			"The parent does not get the new result, and may have undone the work.")),
		ui.If(needRewind > 0 && !r.query.Has("step"), ui.Notice(ui.Warning,
			"This includes "+ui.Plural(needRewind, "job")+" that will fail again unless it is rewound to a step."))), nil
}

// remainingSelection returns the ids of the selected dead letters that still exist, or an error if none does.
func remainingSelection(r *request) (remaining []string, err error) {
	ids, err := selection(r)
	for _, id := range ids {
		if _, err := get[struct{}](r, apiPath("dlq/%s", id), nil); err == nil {
			remaining = append(remaining, id)
		} else if statusOf(err) != http.StatusNotFound {
			return nil, err
		}
	}
	if err == nil && remaining == nil {
		err = notFound("The selected dead letters have already been redriven or deleted.")
	}
	return remaining, err
}

func replayDialog(r *request) (ui.Dialog, error) {
	ids, err := remainingSelection(r)
	if err != nil {
		return ui.Dialog{}, err
	}
	if r.queue() == "" && len(ids) == 1 { // the page of a dead letter does not name its queue, which chooses the words
		letter, _ := get[wire.DeadLetter](r, apiPath("dlq/%s", ids[0]), nil) // redriveWarnings reports a failure
		r.query.Set("queue", letter.Queue)
	}
	warnings, err := redriveWarnings(r, ids...)
	var commands []string
	for _, id := range ids {
		commands = append(commands, command("dlq replay", []string{id}))
	}
	return ui.Dialog{
		Title: "Redrive " + ui.Plural(len(ids), r.letterNoun()), Submit: "Redrive",
		Body: ui.Join(warnings, recipientsField(r)), Command: strings.Join(commands, "\n"),
	}, err
}

// letterNoun returns what the user calls the dead letters that are redriven.
func (r *request) letterNoun() string {
	if r.isOnlyTask() {
		return "job"
	}
	return "dead letter"
}

func replaySelected(r *request) (outcome, error) {
	return applyToSelection(r, "Redrove", r.letterNoun(), func(id string) error { return replayLetter(r, id) })
}

func replayLetter(r *request, id string) error {
	result, err := post[wire.ReplayResponse](r, apiPath("dlq/%s/replay", id), wire.ReplayRequest{Recipients: recipients(r)})
	if result.Result == "duplicate" {
		return wire.NewError(http.StatusConflict, "", result.Reason)
	}
	return err
}

func confirmDelete(*request) string { return "delete" }

func deleteSelectedDialog(r *request) (ui.Dialog, error) {
	ids, err := remainingSelection(r)
	return ui.Dialog{Title: "Delete " + ui.Plural(len(ids), "dead letter"), Submit: "Delete", Danger: true, Body: ui.Notice(ui.Danger, deletionWarning)}, err
}

func deleteSelected(r *request) (outcome, error) {
	return applyToSelection(r, "Deleted", "dead letter", func(id string) error {
		_, err := call[wire.PurgeResponse](r, http.MethodDelete, apiPath("dlq/%s", id), nil)
		return err
	})
}

// applyToSelection stops at the first failure. It skips dead letters that are gone, so it can be repeated.
func applyToSelection(r *request, verb, noun string, apply func(id string) error) (result outcome, err error) {
	ids, err := selection(r)
	done := 0
	for _, id := range ids {
		if err := apply(id); err == nil {
			done++
		} else if statusOf(err) != http.StatusNotFound {
			return result, fmt.Errorf("%s %d of %s. The next one, %s, failed: %w", verb, done, ui.Plural(len(ids), noun), id, err)
		}
	}
	result.summary = verb + " " + ui.Plural(done, noun) + "."
	if done < len(ids) {
		result.summary += fmt.Sprintf(" %d no longer existed.", len(ids)-done)
	}
	if r.query.Get("return") == "list" {
		result.location = "dead-letters"
	}
	return result, err
}
