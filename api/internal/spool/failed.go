package spool

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/db/dberr"
)

// failedStats describes the contents of failedDir.
type failedStats struct {
	messages, files, bytes int64
}

// failedRecord is one line of an .ndjson file in failedDir.
type failedRecord struct {
	File      string       `json:"file"`
	Position  int64        `json:"position"`
	Spool     uuid.UUID    `json:"spool"`
	Code      string       `json:"code"`
	Error     string       `json:"error"`
	At        time.Time    `json:"at"`
	Tenant    uuid.UUID    `json:"tenant"`
	Queue     string       `json:"queue"`
	Partition string       `json:"partition"`
	Items     []FailedItem `json:"items"`
}

// FailedItem is a message that could not be stored. Payload and Headers are JSON text.
type FailedItem struct {
	TransactionID string  `json:"transactionId"`
	Key           *string `json:"key,omitempty"`
	Headers       *string `json:"headers,omitempty"`
	Payload       string  `json:"payload"`
}

// Reject copies the only record of a chunk to the failed directory. The caller then skips the
// record.
func (s *Spool) Reject(c *Chunk, cause error, items []FailedItem) error {
	r, seen := c.Records[0], dberr.From(cause)
	line := failedRecord{File: filepath.Base(c.file.path), Position: c.From, Spool: c.file.id, Code: seen.Code, Error: seen.Message,
		At: time.Now().UTC(), Tenant: r.Tenant, Queue: r.Queue, Partition: r.Partition, Items: items}
	out, err := json.Marshal(line)
	if err != nil {
		return fmt.Errorf("save a rejected record: %w", err)
	}
	dir := filepath.Join(s.dir, failedDir)
	path := filepath.Join(dir, strings.TrimSuffix(line.File, spoolSuffix)+".ndjson")
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return fmt.Errorf("save a rejected record: %w", err)
	}
	_, err = f.Write(append(out, '\n'))
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return fmt.Errorf("save a rejected record: %w", err)
	}
	return s.recount(dir)
}

// moveToFailed moves a damaged file to failedDir.
func (s *Spool) moveToFailed(file *dataFile) error {
	dir := filepath.Join(s.dir, failedDir)
	if filepath.Dir(file.path) != dir {
		path := filepath.Join(dir, filepath.Base(file.path))
		for n := 2; exists(path); n++ { // an existing file is the only copy of its messages
			path = filepath.Join(dir, fmt.Sprintf("%s-%d", filepath.Base(file.path), n))
		}
		if err := os.Rename(file.path, path); err != nil {
			return fmt.Errorf("move a damaged spool file: %w", err)
		}
		file.path = path
	}
	return s.recount(dir)
}

// exists reports false only if path certainly does not exist.
func exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// recount syncs failedDir and updates its statistics.
func (s *Spool) recount(dir string) error {
	if err := errors.Join(syncDir(dir), syncDir(s.dir)); err != nil {
		return err
	}
	var now failedStats
	now.count(dir)
	s.mu.Lock()
	s.failed = now
	s.mu.Unlock()
	return nil
}

func (f *failedStats) count(dir string) {
	*f = failedStats{}
	_ = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return nil
		}
		if info, err := entry.Info(); err == nil {
			f.files, f.bytes = f.files+1, f.bytes+info.Size()
		}
		f.messages += countFailed(path)
		return nil
	})
}

// countFailed counts the messages in a file of rejected records. It counts each position once,
// because a crash can cause a line to be written twice.
func countFailed(path string) (messages int64) {
	f, err := os.Open(path)
	if err != nil || !strings.HasSuffix(path, ".ndjson") {
		return 0
	}
	defer f.Close()
	lines := bufio.NewReaderSize(f, 1<<20)
	seen := map[string]bool{}
	for {
		text, err := lines.ReadBytes('\n')
		var line failedRecord
		if json.Unmarshal(text, &line) == nil {
			if key := fmt.Sprint(line.Spool, line.Position); !seen[key] {
				seen[key], messages = true, messages+int64(len(line.Items))
			}
		}
		if err != nil {
			return messages
		}
	}
}
