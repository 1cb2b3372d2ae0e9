package s3sink

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"time"
)

// errDamaged marks a stored manifest or object that is unreadable or does not match its checksum.
var errDamaged = errors.New("damaged")

// manifest describes a window. Times are microseconds since the epoch.
type manifest struct {
	Sink  string `json:"sink"`
	Queue string `json:"queue"`
	K     int64  `json:"k"`
	Start int64  `json:"tStart"`
	End   int64  `json:"tEnd"`
	// Rewound allows the window to begin before the previous one ended, because that was written by a wrong clock.
	Rewound bool `json:"rewound,omitempty"`
	Encoding
	Layout  string   `json:"layout"`
	Objects []object `json:"objects"`
	Bytes   int64    `json:"bytes"`
	summary
	Lost        []loss    `json:"lost"`
	Writer      string    `json:"writer"`
	CommittedAt time.Time `json:"committedAt"`
}

type object struct {
	Key     string `json:"key"`
	Bytes   int64  `json:"bytes"`
	Records int64  `json:"records"`
	SHA256  string `json:"sha256"`
}

// loss is an inclusive range of offsets that was deleted before it was archived. Its times can lie in later windows.
type loss struct {
	Partition string `json:"partition"`
	From      int64  `json:"from"`
	To        int64  `json:"to"`
	MinTime   int64  `json:"minTs"`
	MaxTime   int64  `json:"maxTs"`
}

// summary counts the records of an object. The times are null if it has none.
type summary struct {
	Records    int64  `json:"records"`
	Partitions int64  `json:"partitions"`
	MinTime    *int64 `json:"minTs"`
	MaxTime    *int64 `json:"maxTs"`

	partition string // of the previous record
}

func (s *summary) add(r *record) {
	if s.Records == 0 {
		s.MinTime, s.MaxTime = new(r.Time), new(r.Time)
	}
	if s.Records == 0 || r.Partition != s.partition {
		s.Partitions++
	}
	s.Records++
	s.partition, *s.MinTime, *s.MaxTime = r.Partition, min(*s.MinTime, r.Time), max(*s.MaxTime, r.Time)
}

func (m *manifest) setObject(key string, c content, s summary) {
	m.summary, m.Bytes = s, c.Size()
	m.Objects = []object{{Key: key, Bytes: c.Size(), Records: s.Records, SHA256: hex.EncodeToString(c.sha256)}}
}

func readManifest(ctx context.Context, s store, key string) (*manifest, error) {
	var text bytes.Buffer
	if err := s.get(ctx, key, &text); err != nil {
		return nil, err
	}
	var m manifest
	if err := json.Unmarshal(text.Bytes(), &m); err != nil {
		return nil, fmt.Errorf("%w: %v", errDamaged, err)
	}
	var records int64
	for _, o := range m.Objects {
		records += o.Records
	}
	if m.K != windowNumber(key) || m.End <= m.Start || extensions[m.Encoding] == "" || records != m.Records {
		return nil, fmt.Errorf("%w: its number, times, format or record count are invalid", errDamaged)
	}
	return &m, nil
}
