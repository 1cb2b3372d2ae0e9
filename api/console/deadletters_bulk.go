package console

import (
	"cmp"
	"slices"
	"time"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

const deadLetterStepSize = 500

func redriveDialog(r *request) (ui.Dialog, error) {
	return deadLetterDialog(r, "Redrive", "dlq redrive", func(summary wire.DeadLetterSummary) (int64, ui.Node) {
		return summary.Caught + summary.NeedRewind, ui.Join(leftOutNote(summary.NeedRewind, "redrive", ""), recipientsField(r),
			caughtField(summary.Caught, summary.Sampled < summary.Total))
	})
}

func purgeDialog(r *request) (ui.Dialog, error) {
	dialog, err := deadLetterDialog(r, "Purge", "dlq delete", func(wire.DeadLetterSummary) (int64, ui.Node) {
		return 0, ui.Join(ui.Notice(ui.Danger, deletionWarning), exportFirst(r.filters(append(deadLetterFilters.names(), "queue")...)))
	})
	dialog.Danger = true
	return dialog, err
}

func confirmPurge(r *request) string { return ui.DisplayName(cmp.Or(r.queue(), "all queues")) }

// deadLetterDialog counts the matches and fixes the end of the time range, so later failures are left alone.
func deadLetterDialog(r *request, verb, cliVerb string, describe func(wire.DeadLetterSummary) (leftOut int64, extra ui.Node)) (ui.Dialog, error) {
	query, summary, err := summarizeDeadLetters(r)
	if err != nil || summary.Total == 0 {
		return ui.Dialog{Title: verb, Body: ui.Paragraph("No dead letter matches this filter any more.")}, err
	}
	if to, err := time.Parse(time.RFC3339, query.Get("to")); err != nil || to.After(time.Now()) {
		query.Set("to", summary.At)
	}
	var flags []string
	if !query.Has("queue") {
		flags = append(flags, "--all")
	}
	facts, filterFlags := deadLetterFilters.withLabel("partition", keyLabel(r.kind() == "task")).describe(query)
	facts = slices.Insert(facts, 0, ui.Labeled(capitalize(r.kind()), ui.Name(cmp.Or(r.queue(), "All queues"))))
	leftOut, extra := describe(summary)
	return ui.Dialog{
		Title: verb + " " + affected(summary.Total, leftOut, "dead letter"), Submit: verb, URL: withQuery(r.name, query),
		Command: command(cliVerb, query["queue"], slices.Concat(flags, filterFlags, []string{"--yes"})...),
		Body:    ui.Join(ui.Facts(facts...), extra, bulkFields(summary.Total, "dead letter", "1000")),
	}, nil
}

func redriveStep(r *request) (outcome, error) {
	return deadLetterStep(r, "Redrive", func(body wire.DeadLetterBatchRequest) (stepResult, error) {
		body.Recipients, body.IncludeCaught = recipients(r), includesCaught(r)
		step, err := post[wire.RedriveResponse](r, "dlq/redrive", body)
		result := stepResult{next: step.Next, counts: []resultCount{
			{"Moved", int64(step.Moved)}, {"Duplicate", int64(step.Duplicate)}, {"Failed", int64(step.Failed)},
			{"Left out", int64(step.Caught)}, {"Busy", int64(step.Busy)}, {"Gone", int64(step.Gone)},
		}}
		if len(step.Kept) > 0 {
			result.reason = cmp.Or(step.Kept[0].Error, step.Kept[0].Result)
		} else if step.Caught > 0 {
			result.reason = "they are child jobs whose parents have continued without them"
		}
		return result, err
	})
}

func purgeStep(r *request) (outcome, error) {
	return deadLetterStep(r, "Purge", func(body wire.DeadLetterBatchRequest) (stepResult, error) {
		step, err := post[wire.PurgeResponse](r, "dlq/purge", body)
		return stepResult{next: step.Next, counts: []resultCount{{"Deleted", int64(step.Deleted)}}}, err
	})
}

func deadLetterStep(r *request, verb string, run func(wire.DeadLetterBatchRequest) (stepResult, error)) (outcome, error) {
	query, err := deadLetterQuery(r)
	if err = cmp.Or(err, r.require("to")); err != nil {
		return outcome{}, err
	}
	filter := wire.DeadLetterFilter{
		Queue: query.Get("queue"), ConsumerGroup: query.Get("consumerGroup"), Partition: query.Get("partition"),
		Error: query.Get("error"), Signature: query.Get("signature"), From: query.Get("from"), To: query.Get("to"),
	}
	return bulkAction{title: verb + " of " + ui.DisplayName(cmp.Or(r.queue(), "all queues")), noun: "dead letter", maxStepSize: deadLetterStepSize,
		run: func(size *int32, after string) (stepResult, error) {
			return run(wire.DeadLetterBatchRequest{All: !query.Has("queue"), Limit: size, After: after, DeadLetterFilter: filter})
		}}.step(r)
}
