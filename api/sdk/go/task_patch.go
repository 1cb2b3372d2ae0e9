package regent

import (
	"context"
	"fmt"

	"regent.local/regent/api/sdk/go/rest"
)

// Patched reports whether the job takes the new branch of a handler that has changed. It is false if the job had already
// passed this point when the call was deployed: its journal has a step, wait or spawn after the last one that this run has
// reached. It needs a task with Steps. Under [Task.Call], it is true.
//
// The answer is recorded, so each further call with this name returns it, in every replay. Like [Sleep], the call must be
// alone. Return its error, with which the answer has no meaning.
func Patched(ctx context.Context, name string) (isNew bool, _ error) {
	r, err := runOf(ctx)
	if err != nil {
		return false, err
	}
	if r == nil {
		if err := checkName(name); err != nil {
			return false, fmt.Errorf("%v: %w", entryKey{kind: kindPatch, name: name}, err)
		}
		return true, nil
	}
	err = r.wait(ctx, kindPatch, name, nil, func(entry rest.JournalEntry) error {
		r.patches.Store(entryKey{kind: kindPatch, name: name}, entry)
		isNew = string(entry.Value) == "true"
		return nil
	})
	return isNew, err
}

// endedWait returns the entry of a wait that had ended before this run, or of a patch that the run has already asked for.
func (r *jobRun) endedWait(key entryKey) (entry rest.JournalEntry, found bool) {
	if patch, found := r.patches.Load(key); found {
		return patch.(rest.JournalEntry), true
	}
	entry, found = r.entries[key]
	return entry, found
}
