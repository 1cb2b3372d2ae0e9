package ingest

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/records"
)

// fakeClient stores in memory and deduplicates like the server.
type fakeClient struct {
	client.Backend // the calls that a push does not make
	mu             sync.Mutex
	stored         map[string][]string // payloads by partition
	ids            map[string]bool
	busy           map[string]bool
	clash          bool
	before         func(items []client.PushItem) error
	fail           func(it client.PushItem) bool
}

func newFake() *fakeClient {
	return &fakeClient{stored: map[string][]string{}, ids: map[string]bool{}, busy: map[string]bool{}}
}

func (f *fakeClient) Push(_ context.Context, items []client.PushItem) ([]client.PushResult, error) {
	f.occupy(items, true)
	defer f.occupy(items, false)
	time.Sleep(time.Millisecond)
	if f.before != nil {
		if err := f.before(items); err != nil {
			return nil, err
		}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	results := make([]client.PushResult, len(items))
	for i, it := range items {
		key := it.Partition + "/" + it.TransactionID
		switch {
		case f.fail != nil && f.fail(it):
			results[i] = client.PushResult{Status: "failed", Error: "disk full"}
		case f.ids[key]:
			results[i].Status = "duplicate"
		default:
			f.ids[key] = true
			f.stored[it.Partition] = append(f.stored[it.Partition], string(it.Payload))
			results[i].Status = "queued"
		}
	}
	return results, nil
}

// occupy notes when two calls carry one partition at the same time.
func (f *fakeClient) occupy(items []client.PushItem, on bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	seen := map[string]bool{}
	for _, it := range items {
		if !seen[it.Partition] {
			f.clash = f.clash || (on && f.busy[it.Partition])
			f.busy[it.Partition] = on
			seen[it.Partition] = true
		}
	}
}

func pushText(t *testing.T, f *fakeClient, m itemMaker, change func(*pusher), text string) (*pusher, error) {
	t.Helper()
	p := &pusher{client: f, maker: m, batch: 7, batchBytes: DefaultBatchBytes, concurrency: 4, onBad: func(error) {}, track: newTracker(position{})}
	if change != nil {
		change(p)
	}
	in, err := records.NewReader(strings.NewReader(text), records.Options{})
	require.NoError(t, err)
	return p, p.run(t.Context(), in)
}

func TestPushKeepsTheOrderOfEachPartition(t *testing.T) {
	t.Parallel()
	f := newFake()
	p, err := pushText(t, f, *maker(t, "p", ""), nil, clitest.Numbered(2000, 13))
	require.NoError(t, err)
	require.False(t, f.clash, "a partition was in two calls at a time")
	require.EqualValues(t, 2000, p.counts.queued.Load())
	mark, _ := p.track.state()
	require.EqualValues(t, 2000, mark.no)
	stored := 0
	for name, payloads := range f.stored {
		stored += len(payloads)
		last := -1
		for _, text := range payloads {
			var doc struct{ N int }
			require.NoError(t, json.Unmarshal([]byte(text), &doc))
			require.Greater(t, doc.N, last, "partition %s", name)
			last = doc.N
		}
	}
	require.Equal(t, 2000, stored)
}

func TestPushStopsAtABadLine(t *testing.T) {
	t.Parallel()
	f := newFake()
	p, err := pushText(t, f, *maker(t, "p", ""), nil, clitest.Numbered(50, 3)+"nonsense\n"+clitest.Numbered(50, 3))
	var bad *records.Error
	require.ErrorAs(t, err, &bad)
	require.EqualValues(t, 51, bad.Line)
	require.EqualValues(t, 50, p.counts.queued.Load(), "all before it, nothing after it")
	mark, _ := p.track.state()
	require.EqualValues(t, 50, mark.no)
}

func TestPushSkipsBadLines(t *testing.T) {
	t.Parallel()
	var output []string
	p, err := pushText(t, newFake(), *maker(t, "p", ""), func(p *pusher) {
		p.skipBad = true
		p.onBad = func(err error) { output = append(output, err.Error()) }
	}, clitest.Numbered(5, 2)+"nonsense\n\n"+`{"q":1}`+"\n"+clitest.Numbered(5, 2))
	require.NoError(t, err)
	require.EqualValues(t, 10, p.counts.queued.Load())
	require.EqualValues(t, 2, p.counts.skipped.Load())
	require.Len(t, output, 2)
	mark, _ := p.track.state()
	require.EqualValues(t, 13, mark.no)
}

func TestPushRepeatsFailedItems(t *testing.T) {
	t.Parallel()
	f := newFake()
	tries := 0
	f.fail = func(it client.PushItem) bool {
		if it.TransactionID == "f:000000000003" && tries < 2 {
			tries++
			return true
		}
		return false
	}
	p, err := pushText(t, f, *maker(t, "", ""), nil, clitest.Numbered(6, 1))
	require.NoError(t, err)
	require.EqualValues(t, 6, p.counts.queued.Load())
	require.Zero(t, p.counts.failed.Load())
}

func TestPushEndsWithTheFirstError(t *testing.T) {
	t.Parallel()
	f := newFake()
	broken := errors.New("broken")
	f.before = func(items []client.PushItem) error {
		for _, it := range items {
			if it.Partition == "1" {
				return broken
			}
		}
		return nil
	}
	p, err := pushText(t, f, *maker(t, "p", ""), nil, clitest.Numbered(5000, 2))
	require.ErrorIs(t, err, broken)
	mark, _ := p.track.state()
	require.LessOrEqual(t, mark.no, int64(1), "line 2 is not acknowledged, whatever came behind it")
}

func TestPushLargerThanMemoryLimit(t *testing.T) {
	t.Parallel()
	large := `"` + strings.Repeat("x", 12<<20) + `"` + "\n"
	f := newFake()
	p, err := pushText(t, f, *maker(t, "", ""), nil, strings.Repeat(large, 6)) // more than memoryBytes
	require.NoError(t, err)
	require.EqualValues(t, 6, p.counts.queued.Load())
}

func TestItemsOfAnInterruptedPushHaveNotFailed(t *testing.T) {
	t.Parallel()
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	f := newFake()
	f.fail = func(client.PushItem) bool {
		interrupt()
		return true
	}
	p := &pusher{client: f}
	require.ErrorIs(t, p.send(ctx, []job{{line: 1}}), context.Canceled)
	require.Zero(t, p.counts.failed.Load())
}
