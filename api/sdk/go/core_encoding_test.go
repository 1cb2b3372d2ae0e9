package regent_test

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/db/dbtest"
)

func TestTextThatIsNotUTF8IsAnError(t *testing.T) {
	t.Parallel()
	ctx, c := t.Context(), must(regent.New(startServer(t, dbtest.Reused(t), nil)))
	const broken = "caf\xe9"
	_, err := regent.Push(ctx, c, "q", regent.Item[[]string]{Value: []string{broken}})
	require.ErrorContains(t, err, "UTF-8")
	_, err = regent.Push(ctx, c, broken, regent.Item[int]{})
	require.ErrorContains(t, err, "queue is not valid UTF-8")
	_, _, err = regent.NewKV[int](c, "n").Get(ctx, broken)
	require.ErrorContains(t, err, "UTF-8")
	_, err = regent.NewStream[int, int](ctx, c, broken, "q", regent.StreamOptions{})
	require.ErrorContains(t, err, "UTF-8")
	var tx regent.Transaction
	tx.Delete("n", broken)
	_, err = c.Commit(ctx, &tx)
	require.ErrorContains(t, err, "UTF-8")

	must(regent.Push(ctx, c, "q", regent.Item[any]{Value: []any{"\uFFFD", `\ufffd`, json.RawMessage(`"\ufffd"`)}, ID: "\uFFFD"}))
}
