package cli

import (
	"fmt"
	"sync"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"regent.local/regent/cmd/internal/term"
)

// archiveProgress reports how much of an archive a command has read.
type archiveProgress struct {
	cmd *cobra.Command

	queue   string
	started time.Time // when queue was first reported
	initial int64     // what was done then

	mu       sync.Mutex // manifests are read concurrently
	notified time.Time  // of a failing request
}

func (p *archiveProgress) update(queue string, done, total int64) {
	if queue != p.queue {
		p.queue, p.started, p.initial = queue, time.Now(), done
	}
	if done <= p.initial {
		return
	}
	left := time.Duration(float64(time.Since(p.started)) * float64(total-done) / float64(done-p.initial))
	term.Progress(p.cmd.Context(), "%s: %s of %s (%d%%), %s left", term.OneLine(queue, 20),
		humanize.Comma(done), term.Count(total, "message"), 100*done/max(total, 1), left.Round(time.Second))
}

// retrying tells the user why the command seems to hang.
func (p *archiveProgress) retrying(err error, left time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Since(p.notified) >= 10*time.Second {
		p.notified = time.Now()
		fmt.Fprintf(p.cmd.ErrOrStderr(), "regent: %s; trying again for up to %s\n", term.OneLine(err.Error(), 300), left.Round(time.Second))
	}
}
