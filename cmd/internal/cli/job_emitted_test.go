package cli

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

func TestJobEmitted(t *testing.T) {
	eachBackend(t, func(s session) {
		t := s.t
		reference, message, lease := s.startWithSteps()
		emit := func(step string, run int, values ...any) {
			batch := object{"partitionId": lease["partitionId"], "offset": 0, "leaseId": lease["leaseId"], "step": step, "run": run, "batch": 0, "values": values}
			s.post("emitted", object{"batches": []object{batch}})
		}
		require.JSONEq(t, `{"items": []}`, s.run(0, "job emitted Q -o json"))
		emit("plan", 1, "first\x1b[2J", object{"n": 1})
		emit("answer", 1, "old")
		require.Equal(t, "plan: first\\u001b[2J\nplan: {\"n\":1}\nanswer: old\n", s.run(0, "job emitted --queue Q --id Q -o table"))

		lines := strings.Split(strings.TrimSpace(s.run(0, "job emitted", reference)), "\n")
		require.Len(t, lines, 3)
		var last wire.EmittedItem
		require.NoError(t, json.Unmarshal([]byte(lines[2]), &last))
		followed := make(chan string, 1)
		go func() {
			defer close(followed)
			followed <- s.run(0, "job emitted Q --follow -o table --after", last.Cursor)
		}()
		emit("answer", 2, "new")
		s.pipe(0, message, "ack -")
		require.Equal(t, "answer: (the earlier values are retracted)\nanswer: new\n", <-followed)

		require.Contains(t, s.run(1, "job emitted Q --after x"), "after is not the cursor")
		require.Contains(t, s.run(4, "job emitted --queue Q --id missing"), "not found")
	})
}
