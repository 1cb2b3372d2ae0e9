package cli

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestJobSend(t *testing.T) {
	eachBackend(t, func(s session) {
		t := s.t
		s.post("resources/queues/"+s.name+"/definition", object{"jobs": object{"mailbox": true}})
		reference, _, lease := s.startWithSteps()
		require.Contains(t, s.run(1, "job send Q yes"), "VALUE must be one JSON value")
		require.Contains(t, s.run(1, "job send Q"), "give VALUE")
		require.Regexp(t, `id .*control character`, s.run(1, "job send Q 1 --value-id", "a\x1bb"))
		s.run(4, "job send --queue Q --id missing 1")

		const value = `{"by":"<ada>","limit":9007199254740993}`
		require.JSONEq(t, `{"duplicate": false}`, s.run(0, "job send -o json --value-id first", reference, value))
		require.Contains(t, s.run(0, "job send --queue Q --id Q 2 --value-id first -o table"), "duplicate")
		s.pipe(0, `"piped"`, "job send Q")
		require.Contains(t, s.run(0, "job journal Q -o ndjson"), `"value":`+value)

		s.post("journal/await", lease, object{"kind": "mailbox_wait", "name": "turn"})
		s.post("journal/await", lease, object{"kind": "mailbox_close", "name": "close_mailbox"})
		require.Regexp(t, `mailbox_value +first +received .*\n.* returned +"piped"\n.*mailbox_wait +turn +completed .*\n.* unread values: 1`,
			s.run(0, "job journal Q -o table"))
		require.Contains(t, s.run(1, "job send Q 3"), "has closed its mailbox")
	})
}
