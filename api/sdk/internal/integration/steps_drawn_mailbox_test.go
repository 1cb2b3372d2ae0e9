package integration

import (
	"encoding/json"
	"net/http"
	"slices"
	"sync"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

// drawnMailbox has the values that a drawnJob has accepted. It gets one at its start, at its event, and whenever it waits for one.
type drawnMailbox struct {
	mu       sync.Mutex
	accepted []any
}

// offer sends the job its next value, which it may refuse.
func (j *drawnJob) offer() {
	j.mailbox.mu.Lock()
	defer j.mailbox.mu.Unlock()
	value := float64(len(j.mailbox.accepted))
	if status := j.post(value); status == http.StatusOK {
		j.mailbox.accepted = append(j.mailbox.accepted, value)
	} else {
		assert.Equal(j.c, http.StatusConflict, status)
	}
}

// checkMailbox requires that the journal has exactly the accepted values, and returns them.
func (j *drawnJob) checkMailbox() []any {
	j.mailbox.mu.Lock()
	defer j.mailbox.mu.Unlock()
	var stored []any
	for _, e := range j.journal() {
		if e.Kind == "mailbox_value" {
			var value any
			assert.NoError(j.c, json.Unmarshal(e.Value, &value))
			stored = append(stored, value)
		}
	}
	assert.ElementsMatch(j.c, j.mailbox.accepted, stored)
	return slices.Clone(j.mailbox.accepted)
}

// requireValues checks that a job which has ended still has its values, and that the last run of a completed one has got each once.
func (j *drawnJob) requireValues(job wire.Job) {
	j.offer()
	accepted := j.checkMailbox()
	if job.State != "completed" {
		return
	}
	last := func(name string) any {
		values := j.valuesOf(name)
		return values[len(values)-1]
	}
	require.Equal(j.c, accepted, append([]any{last("first"), last("second")}, last("late").([]any)...))
}
