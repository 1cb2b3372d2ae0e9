package term

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"
)

const (
	// A terminal gets a line of progress when a command has been silent for silenceBeforeProgress.
	silenceBeforeProgress, redrawEvery = time.Second, 200 * time.Millisecond
	// logProgressEvery is the least time between two lines of progress anywhere else.
	logProgressEvery = 5 * time.Second
)

// progress shows on standard error that a command is at work.
type progress struct {
	errOut     io.Writer
	isTerminal bool
	began      time.Time

	mu         sync.Mutex
	text       string
	quietSince time.Time // the last output, or in a log the last line of progress
	isDrawn    bool
	// isHidden means that a prompt is waiting for input, or that results have begun, which a pager may be showing.
	isHidden bool
}

type progressKey struct{}

// ShowProgress shows what a command passes to Progress, until stop is called. On a terminal that is one changing line, which
// also appears while a single request takes long, and makes way for everything that the command reads or writes.
func ShowProgress(cmd *cobra.Command) (stop func()) {
	return showProgress(cmd, IsTerminal(cmd.ErrOrStderr()))
}

func showProgress(cmd *cobra.Command, isTerminal bool) (stop func()) {
	p := &progress{errOut: cmd.ErrOrStderr(), isTerminal: isTerminal, began: time.Now(), quietSince: time.Now()}
	cmd.SetContext(context.WithValue(cmd.Context(), progressKey{}, p))
	if !isTerminal {
		return func() {}
	}
	cmd.SetIn(&sharedStream{progress: p, stream: cmd.InOrStdin()})
	cmd.SetOut(&sharedStream{progress: p, stream: cmd.OutOrStdout(), hasResults: true})
	cmd.SetErr(&sharedStream{progress: p, stream: p.errOut})
	stopped := make(chan struct{})
	go func() {
		for {
			select {
			case <-stopped:
				return
			case <-time.After(redrawEvery):
				p.draw()
			}
		}
	}()
	return func() {
		close(stopped)
		p.hide()
	}
}

// Progress says how far the command of ctx has come. It can be called as often as is convenient.
func Progress(ctx context.Context, format string, args ...any) {
	p, ok := ctx.Value(progressKey{}).(*progress)
	if !ok {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.text, p.isHidden = fmt.Sprintf(format, args...), false
	if !p.isTerminal && time.Since(p.quietSince) >= logProgressEvery {
		p.quietSince = time.Now()
		fmt.Fprintln(p.errOut, p.text)
	}
}

// Bar formats a part of a total for Progress. A total that turns out too low is raised.
func Bar(done, total int64) string {
	const width = 20
	total = max(total, done, 1)
	filled := int(done * width / total)
	return fmt.Sprintf("[%s%s] %3d%%  %s of %s", strings.Repeat("#", filled), strings.Repeat(".", width-filled), done*100/total,
		humanize.Comma(done), humanize.Comma(total))
}

func (p *progress) draw() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.isHidden && time.Since(p.quietSince) >= silenceBeforeProgress {
		p.isDrawn = true
		// A line that wraps cannot be drawn over.
		fmt.Fprintf(p.errOut, "\r%s (%s)\x1b[K", OneLine(cmp.Or(p.text, "working"), 68), time.Since(p.began).Truncate(time.Second))
	}
}

func (p *progress) hide() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.erase()
	p.isHidden = true
}

func (p *progress) erase() {
	if p.isDrawn {
		p.isDrawn = false
		fmt.Fprint(p.errOut, "\r\x1b[K")
	}
}

// sharedStream is a standard stream that may be on the same terminal as the line of progress.
type sharedStream struct {
	progress   *progress
	stream     any
	hasResults bool
}

func (s *sharedStream) Read(into []byte) (int, error) {
	s.progress.hide()
	return s.stream.(io.Reader).Read(into)
}

func (s *sharedStream) Write(text []byte) (int, error) {
	p := s.progress
	p.mu.Lock()
	defer p.mu.Unlock()
	p.erase()
	p.quietSince = time.Now()
	p.isHidden = p.isHidden || s.hasResults || !bytes.HasSuffix(text, []byte("\n"))
	return s.stream.(io.Writer).Write(text)
}
