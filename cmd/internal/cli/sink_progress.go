package cli

import (
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/dustin/go-humanize"

	"regent.local/regent/cmd/internal/term"
)

// archiveProgress shows one changing line on a terminal, and a line every few seconds otherwise.
type archiveProgress struct {
	out      io.Writer
	terminal bool
	shown    time.Time

	queue   string
	started time.Time // when queue was first reported
	initial int64     // what was done then

	mu       sync.Mutex // manifests are read concurrently
	notified time.Time  // of a failing request
}

func newArchiveProgress(out io.Writer) *archiveProgress {
	return &archiveProgress{out: out, terminal: term.IsTerminal(out), shown: time.Now()}
}

func (p *archiveProgress) update(queue string, done, total int64) {
	if queue != p.queue {
		p.queue, p.started, p.initial = queue, time.Now(), done
	}
	every, layout := 5*time.Second, "regent: %s\n"
	if p.terminal {
		every, layout = 200*time.Millisecond, "\r%s\x1b[K"
	}
	if time.Since(p.shown) < every || done <= p.initial {
		return
	}
	p.shown = time.Now()
	left := time.Duration(float64(time.Since(p.started)) * float64(total-done) / float64(done-p.initial))
	fmt.Fprintf(p.out, layout, fmt.Sprintf("%s: %s of %s (%d%%), %s left", term.OneLine(queue, 20),
		humanize.Comma(done), term.Count(total, "message"), 100*done/max(total, 1), left.Round(time.Second)))
}

// retrying tells the user why the command seems to hang.
func (p *archiveProgress) retrying(err error, left time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Since(p.notified) >= 10*time.Second {
		p.notified = time.Now()
		p.clear()
		fmt.Fprintf(p.out, "regent: %s; trying again for up to %s\n", term.OneLine(err.Error(), 300), left.Round(time.Second))
	}
}

func (p *archiveProgress) clear() {
	if p.terminal {
		fmt.Fprint(p.out, "\r\x1b[K")
	}
}
