package cli

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/term"
)

// loss is what maintenance would delete after a change of options, beyond what it deletes without it.
type loss struct {
	retention, compaction, deadLetters int64
	later                              int64 // what compaction has to keep for now
	isUnknown                          bool  // only the preview of the change is incomplete
}

func lossBetween(before, after wire.RetentionPreview) loss {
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

// confirmDeletions asks a terminal before a plan deletes anything, and refuses the plan of a script.
func confirmDeletions(cmd *cobra.Command, plan []applied) error {
	var losses []string
	for _, a := range plan {
		if phrases := a.deletions(); a.Result != "unchanged" && len(phrases) > 0 {
			losses = append(losses, fmt.Sprintf("queue %q: this change deletes %s", a.Queue, strings.Join(phrases, ", ")))
		}
	}
	if len(losses) == 0 {
		return nil
	}
	if !term.CanAsk(cmd) {
		return fmt.Errorf("%s; --dry-run shows the details, use --yes to confirm; nothing was changed", strings.Join(losses, "; "))
	}
	for _, loss := range losses {
		fmt.Fprintln(cmd.ErrOrStderr(), "regent: warning:", loss)
	}
	if !term.Confirm(cmd, "There is no undo. Continue?") {
		return errors.New("nothing was changed; use --yes to confirm")
	}
	return nil
}
