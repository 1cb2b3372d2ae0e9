package ingest

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"sync"
	"time"

	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
)

// ProgressSuffix is appended to the input's path to name its progress file.
const ProgressSuffix = ".regent-progress"

const inputChanged = "does not match the input, which has changed"

// fileIdentity identifies a file by its content: neither its name nor its time counts.
type fileIdentity struct {
	Size   int64  `json:"size"`
	SHA256 string `json:"sha256"` // empty in old progress files, which used the modification time
}

// idPrefix begins the ids of the lines: 128 bits of the hash.
func (in fileIdentity) idPrefix() string { return in.SHA256[:32] }

// identify hashes all of f without moving its offset. Message IDs derive from the hash, so
// sampling would not be safe.
func identify(ctx context.Context, f *os.File) (fileIdentity, error) {
	h := sha256.New()
	size, err := io.Copy(h, term.Interruptible(ctx, io.NewSectionReader(f, 0, math.MaxInt64)))
	if err != nil {
		return fileIdentity{}, fmt.Errorf("read input: %w", err)
	}
	return fileIdentity{Size: size, SHA256: hex.EncodeToString(h.Sum(nil))}, nil
}

// progress is the content of the file beside the input.
type progress struct {
	Queue        string       `json:"queue"`
	QueueID      string       `json:"queueId,omitempty"` // distinguishes queues with the same name
	Partition    string       `json:"partition,omitempty"`
	PartitionKey string       `json:"partitionKey,omitempty"`
	IDKey        string       `json:"idKey,omitempty"`
	Key          string       `json:"key,omitempty"`
	HeadersKey   string       `json:"headersKey,omitempty"`
	PayloadKey   string       `json:"payloadKey,omitempty"`
	Headers      string       `json:"headers,omitempty"` // the digest of --header
	FromQueue    string       `json:"fromQueue,omitempty"`
	Input        fileIdentity `json:"input"`
	Line         int64        `json:"line"`   // every line up to this one is acknowledged
	Offset       int64        `json:"offset"` // of the byte after that line
	Time         time.Time    `json:"time"`   // of the last acknowledgement
	// Format is empty for NDJSON. In other formats, Line counts records.
	Format string `json:"format,omitempty"`
	// Skipping records that a run with --skip-bad may have sent records beyond an invalid one.
	Skipping bool `json:"skipping,omitempty"`
	// Prefix is the digest of the records up to Line. It is set only if no later
	// record was sent, so that the rest of the file may be edited.
	Prefix string `json:"prefix,omitempty"`
}

// LoadProgress returns nil when there is no file.
func LoadProgress(path string) (*progress, error) {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read progress: %w", err)
	}
	var p progress
	if err := json.Unmarshal(text, &p); err != nil || p.Line < 0 || p.Offset < 0 {
		return nil, fmt.Errorf("progress file %q is damaged; --restart pushes the input from its first line", path)
	}
	return &p, nil
}

// mismatch says why p does not belong to the push that want describes, or "".
func (p *progress) mismatch(want progress) string {
	switch {
	case p.Queue != want.Queue:
		return fmt.Sprintf("belongs to a push to queue %q", p.Queue)
	case p.Partition != want.Partition, p.PartitionKey != want.PartitionKey, p.IDKey != want.IDKey, p.Key != want.Key:
		return "belongs to a push with another --partition, --partition-key, --id-key or --key"
	case p.Headers != want.Headers, p.HeadersKey != want.HeadersKey, p.PayloadKey != want.PayloadKey:
		return "belongs to a push with another --header, --headers-key or --payload-key"
	case p.FromQueue != want.FromQueue:
		return "belongs to a push with another --from-queue"
	case p.Input.SHA256 == "":
		return "was written by an earlier version, which did not hash the input"
	case p.Input != want.Input && p.Prefix == "":
		return inputChanged
	case p.Format != want.Format:
		return "belongs to a push with another --format or --delimiter"
	case p.Input == want.Input && p.Offset > want.Input.Size:
		return "points past the end of the input"
	}
	return ""
}

// restarting explains the effect of --restart.
func (p *progress) restarting(want progress) string {
	text := "--restart pushes the input from its first line"
	if p.Input != want.Input || p.Format != want.Format {
		text += " and, without --id-key, stores all lines that were sent already a second time"
	}
	return text
}

// Save replaces the file at path atomically.
func (p progress) Save(path string) error {
	text, err := json.MarshalIndent(p, "", "  ")
	if err != nil {
		return fmt.Errorf("save progress: %w", err)
	}
	if err := target.ReplaceFile(path, append(text, '\n')); err != nil {
		return fmt.Errorf("save progress: %w", err)
	}
	return nil
}

// position is the end of a record: its number and the input offset after it.
type position struct{ no, end int64 }

// tracker finds the longest acknowledged prefix of the input. Lines finish in any order.
type tracker struct {
	mu   sync.Mutex
	mark position // the last acknowledged line without a gap before it
	at   time.Time
	open []tracked // the lines after mark, ascending and without gaps
}

type tracked struct {
	end  int64
	done bool
}

func newTracker(from position) *tracker { return &tracker{mark: from} }

// begin registers the next line.
func (t *tracker) begin(end int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.open = append(t.open, tracked{end: end})
}

// finish marks a line as done.
func (t *tracker) finish(no int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.open[no-t.mark.no-1].done = true
	n := 0
	for n < len(t.open) && t.open[n].done {
		n++
	}
	if n == 0 {
		return
	}
	t.mark = position{no: t.mark.no + int64(n), end: t.open[n-1].end}
	t.at = time.Now()
	t.open = t.open[n:]
}

// state returns the last acknowledged line and when that was.
func (t *tracker) state() (position, time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.mark, t.at
}
