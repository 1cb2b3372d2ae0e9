package codec

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyErrorTextsOfAcksAreRepaired(t *testing.T) {
	t.Parallel()
	for body, repaired := range map[string]bool{
		`{"error":"%s"}`: true,
		`{"acknowledgments":[{},{"error":"%s"}]}`:     true,
		`{"operations":[{"error":"%s"}]}`:             true,
		`{"transactionId":"%s"}`:                      false,
		`{"operations":[{"payload":{"error":"%s"}}]}`: false,
	} {
		for _, truncated := range []string{`cut \ud83d`, "cut \xc3"} {
			sent := fmt.Sprintf(body, truncated)
			want := sent
			if repaired {
				want = fmt.Sprintf(body, "cut \ufffd")
			}
			require.Equal(t, want, string(RepairAckErrors([]byte(sent))))
		}
	}
}
