package cli

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"regent.local/regent/api"
	"regent.local/regent/cmd/internal/term"
)

// loss is what maintenance would delete after a change of options, beyond what it deletes without it.
type loss struct {
	retention, compaction, deadLetters int64
	later                              int64 // what compaction has to keep for now
	isUnknown                          bool  // only the preview of the change is incomplete
}

func lossBetween(before, after api.RetentionPreview) loss {
	from, to := orZero(before.Compaction), orZero(after.Compaction)
	compaction := max(to.Messages-from.Messages, 0)
	return loss{
		retention:   after.Totals.Messages - before.Totals.Messages,
		compaction:  compaction,
		later:       to.Messages + to.Later - from.Messages - from.Later - compaction,
		deadLetters: orZero(after.DeadLetters).Messages - orZero(before.DeadLetters).Messages,
		isUnknown:   before.Complete && !after.Complete,
	}
}

func orZero[T any](p *T) (zero T) {
	if p == nil {
		return zero
	}
	return *p
}

// deletions returns a phrase for each kind of thing that the plan deletes.
func (a applied) deletions() (phrases []string) {
	add := func(n int64, noun, how string) {
		if n > 0 {
			phrases = append(phrases, term.Count(n, noun)+how)
		}
	}
	add(a.loss.retention, "message", " by retention")
	add(a.loss.compaction, "message", " by compaction")
	add(a.loss.later, "message", " by a later compaction")
	add(a.loss.deadLetters, "dead letter", "")
	if a.loss.isUnknown {
		phrases = append(phrases, "possibly messages that the preview has not reached")
	}
	for _, change := range a.Schedules {
		if change.Result == "deleted" {
			phrases = append(phrases, fmt.Sprintf("schedule %q", change.Name))
		}
	}
	return phrases
}

// confirmDeletions asks a terminal before a plan deletes anything. A script needs --yes only for retention and schedules.
// For the rest it gets a warning, because scripts for earlier releases make such changes without the flag.
func confirmDeletions(cmd *cobra.Command, plan []applied) error {
	var refusal error
	var warnings []string
	for _, a := range plan {
		if phrases := a.deletions(); a.Result != "unchanged" && len(phrases) > 0 {
			refusal = cmp.Or(refusal, a.checkRetentionLoss(), a.checkScheduleLoss())
			warnings = append(warnings, fmt.Sprintf("regent: warning: queue %q: this change deletes %s\n", a.Queue, strings.Join(phrases, ", ")))
		}
	}
	if len(warnings) == 0 || refusal != nil && !term.CanAsk(cmd) {
		return refusal
	}
	fmt.Fprint(cmd.ErrOrStderr(), strings.Join(warnings, ""))
	if term.CanAsk(cmd) && !term.Confirm(cmd, "There is no undo. Continue?") {
		return errors.New("nothing was changed; use --yes to confirm")
	}
	return nil
}

// checkRetentionLoss returns an error if the change makes retention delete more messages.
func (a applied) checkRetentionLoss() error {
	if a.loss.retention <= 0 {
		return nil
	}
	return fmt.Errorf("the next sweep would then delete %s more of queue %q: --dry-run shows which, use --yes to confirm; nothing was changed",
		term.Count(a.loss.retention, "message"), a.Queue)
}
