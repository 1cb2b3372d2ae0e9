package panics

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
)

func TestRestartRunsAgainAfterAPanic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		runs := 0
		Restart(t.Context(), slog.New(slog.NewTextHandler(&log, nil)), func(context.Context) {
			if runs++; runs < 3 {
				panic("the cause")
			}
		})
		require.Equal(t, 3, runs)
		require.Regexp(t, `ERROR.*the cause.*panics_test.go`, log.String())
	})
}
