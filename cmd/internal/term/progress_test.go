package term

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"
)

func commandWithScreen(t *testing.T) (*cobra.Command, *strings.Builder) {
	cmd, screen := &cobra.Command{}, &strings.Builder{}
	cmd.SetContext(t.Context())
	cmd.SetIn(strings.NewReader("y\n"))
	cmd.SetOut(screen)
	cmd.SetErr(screen)
	return cmd, screen
}

func TestProgressInALog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cmd, log := commandWithScreen(t)
		stop := showProgress(cmd, false)
		for done := range int64(12) {
			Progress(cmd.Context(), "%s", Bar(done*250, 2000))
			time.Sleep(time.Second)
		}
		stop()
		require.Equal(t, "[############........]  62%  1,250 of 2,000\n[####################] 100%  2,500 of 2,500\n", log.String())
	})
}

func TestProgressOnATerminal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cmd, screen := commandWithScreen(t)
		stop := showProgress(cmd, true)
		after := func(d time.Duration) string {
			time.Sleep(d)
			synctest.Wait()
			defer screen.Reset()
			return screen.String()
		}
		require.Empty(t, after(900*time.Millisecond), "a quick command")
		require.Equal(t, "\rworking (1s)\x1b[K", after(200*time.Millisecond), "one long request")
		Progress(cmd.Context(), "%d found", 7)
		require.Equal(t, "\r7 found (1s)\x1b[K", after(200*time.Millisecond))

		fmt.Fprint(cmd.ErrOrStderr(), "Really? ")
		require.Equal(t, "\r\x1b[KReally? ", after(time.Minute), "a prompt stays")
		Progress(cmd.Context(), "8 changed")
		require.Equal(t, "\r8 changed (1m1s)\x1b[K", after(200*time.Millisecond))

		fmt.Fprintln(cmd.OutOrStdout(), "result")
		require.Equal(t, "\r\x1b[Kresult\n", after(time.Minute), "a pager may have the screen")
		Progress(cmd.Context(), "9 changed")
		after(200 * time.Millisecond)
		stop()
		require.Equal(t, "\r\x1b[K", after(time.Minute))
	})
}
