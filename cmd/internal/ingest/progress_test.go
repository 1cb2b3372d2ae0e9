package ingest

import (
	"crypto/sha256"
	"encoding/hex"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/records"
)

func TestTrackerWaitsForGaps(t *testing.T) {
	t.Parallel()
	tr := newTracker(position{no: 10, end: 100})
	for no := int64(11); no <= 14; no++ {
		tr.begin(no * 10)
	}
	mark := func() position { m, _ := tr.state(); return m }
	tr.finish(12)
	tr.finish(14)
	require.Equal(t, position{no: 10, end: 100}, mark())
	tr.finish(11)
	require.Equal(t, position{no: 12, end: 120}, mark())
	tr.finish(13)
	require.Equal(t, position{no: 14, end: 140}, mark())
}

func TestTrackerInAnyOrder(t *testing.T) {
	t.Parallel()
	const seed = 1
	rng := rand.New(rand.NewPCG(seed, 1))
	tr := newTracker(position{})
	const lines = 500
	done := make([]bool, lines+1)
	for no := int64(1); no <= lines; no++ {
		tr.begin(2 * no)
	}
	for _, i := range rng.Perm(lines) {
		tr.finish(int64(i + 1))
		done[i+1] = true
		want := 0
		for want < lines && done[want+1] {
			want++
		}
		mark, _ := tr.state()
		require.Equal(t, position{no: int64(want), end: int64(2 * want)}, mark, "seed %d", seed)
	}
}

func TestProgressFileRoundTrip(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "x"+ProgressSuffix)
	none, err := LoadProgress(path)
	require.NoError(t, err)
	require.Nil(t, none)

	p := progress{Queue: "q", QueueID: "id", PartitionKey: "a", Input: fileIdentity{Size: 9, SHA256: "f"},
		Line: 3, Offset: 7, Time: time.Now().UTC()}
	require.NoError(t, p.Save(path))
	p.Line = 4
	require.NoError(t, p.Save(path))
	got, err := LoadProgress(path)
	require.NoError(t, err)
	require.Empty(t, got.mismatch(p))
	require.EqualValues(t, 4, got.Line)
	files, err := os.ReadDir(filepath.Dir(path))
	require.NoError(t, err)
	require.Len(t, files, 1, "nothing temporary stays")

	require.NoError(t, os.WriteFile(path, []byte(`{"line":`), 0o600))
	_, err = LoadProgress(path)
	require.ErrorContains(t, err, "damaged")
}

func TestProgressOfAnotherPushIsRejected(t *testing.T) {
	t.Parallel()
	base := progress{Queue: "q", IDKey: "i", Input: fileIdentity{Size: 9, SHA256: "f"}, Line: 1, Offset: 5}
	for name, change := range map[string]func(*progress){
		"queue": func(p *progress) { p.Queue = "other" }, "partition": func(p *progress) { p.Partition = "p" },
		"key": func(p *progress) { p.PartitionKey = "k" }, "id": func(p *progress) { p.IDKey = "" },
		"size": func(p *progress) { p.Input.Size++ }, "content": func(p *progress) { p.Input.SHA256 = "g" },
	} {
		now := base
		change(&now)
		require.NotEmpty(t, base.mismatch(now), name)
	}
	require.Empty(t, base.mismatch(base))
}

func TestFileIdentityIsContent(t *testing.T) {
	t.Parallel()
	now, then := time.Now(), time.Unix(1e9, 0)
	long := strings.Repeat("1\n", 1<<20)
	identity := func(name, text string, at time.Time) fileIdentity {
		path := filepath.Join(t.TempDir(), name)
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		require.NoError(t, os.Chtimes(path, at, at))
		f, err := os.Open(path)
		require.NoError(t, err)
		defer f.Close()
		in, err := identify(t.Context(), f)
		require.NoError(t, err)
		at0, err := f.Seek(0, io.SeekCurrent)
		require.NoError(t, err)
		require.Zero(t, at0)
		return in
	}
	require.Equal(t, "53c234e5e8472b6ac51c1ae1cab3fe06fad053beb8ebfd8977b010655bfdd3c3", identity("a", "2\n", now).SHA256)
	for name, c := range map[string]struct {
		text string
		at   time.Time
		same bool
	}{
		"another name and time": {long, then, true}, "another end": {long[:len(long)-2] + "2\n", now, false},
		"more": {long + "1\n", now, false}, "less": {long[:len(long)-2], now, false}, "nothing": {"", now, false},
	} {
		first, second := identity("a", long, now), identity("b", c.text, c.at)
		require.EqualValues(t, len(c.text), second.Size, name)
		require.Equal(t, c.same, first == second, name)
		require.Equal(t, c.same, first.idPrefix() == second.idPrefix(), name)
	}
}

func TestProgressMismatchMessages(t *testing.T) {
	t.Parallel()
	now := progress{Queue: "q", Input: fileIdentity{Size: 9, SHA256: "f"}}
	for name, c := range map[string]struct{ file, why, repeats string }{
		"another content": {`{"queue":"q","input":{"size":9,"sha256":"g"},"line":1,"offset":5}`, "has changed", "a second time"},
		"another queue":   {`{"queue":"p","input":{"size":9,"sha256":"f"},"line":1,"offset":5}`, `queue "p"`, ""},
		"an old file": {`{"queue":"q","input":{"size":9,"modTime":"2026-01-01T00:00:00Z","fingerprint":"f"},"line":1,"offset":5}`,
			"by an earlier version", "sent already"},
	} {
		path := filepath.Join(t.TempDir(), "x"+ProgressSuffix)
		require.NoError(t, os.WriteFile(path, []byte(c.file), 0o600))
		old, err := LoadProgress(path)
		require.NoError(t, err)
		require.Contains(t, old.mismatch(now), c.why, name)
		require.Contains(t, old.restarting(now), c.repeats, name)
		require.Equal(t, c.repeats != "", strings.Contains(old.restarting(now), "without --id-key"), name)
	}
}

// The digests are those that release 2 saved, which read the line breaks in these rows differently.
func TestDigestOfCSVRowsIsStable(t *testing.T) {
	t.Parallel()
	in, err := records.NewReader(strings.NewReader("a,\"b\r\nc\"\r\n\"1\r\n2\\r\nx\",3\r\r\n\r\r\n4,5\r\n"), records.Options{Format: records.CSV})
	require.NoError(t, err)
	var p prefix
	for rec, err := in.Next(); err != io.EOF; rec, err = in.Next() {
		require.NoError(t, err)
		p.add(rec)
	}
	want := sha256.Sum256([]byte(`{"a":"1\n2\\r\nx","b\nc":"3\r"}` + "\n\n" + `{"a":"4","b\nc":"5"}` + "\n"))
	require.Equal(t, hex.EncodeToString(want[:]), p.digest())
}
