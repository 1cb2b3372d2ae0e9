//test:stage
package cluster

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// archive is the folder to which the servers' sink copies the queue.
type archive string

func (a archive) settings() []string {
	return []string{"REGENT_SINK_DIR=" + string(a), "QUEEN_S3_QUEUES=" + queue, "QUEEN_S3_COMPRESSION=none",
		"QUEEN_S3_MAX_WINDOW_MS=1000", "QUEEN_S3_DISCOVERY_INTERVAL_MS=1000"}
}

// objects returns the files of messages, oldest first.
func (a archive) objects() []string {
	files, _ := filepath.Glob(string(a) + "/queen/queue=" + queue + "/*/*/w-*.jsonl")
	return files
}

func (a archive) writtenAfter(at time.Time) bool {
	return slices.ContainsFunc(a.objects(), func(file string) bool {
		info, err := os.Stat(file)
		return err == nil && info.ModTime().After(at)
	})
}

func (a archive) read(t *testing.T) sequences {
	got := sequences{}
	for _, file := range a.objects() {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		for line := range bytes.Lines(text) {
			var record struct {
				Partition string
				Payload   int
			}
			require.NoError(t, json.Unmarshal(line, &record))
			got[record.Partition] = append(got[record.Partition], record.Payload)
		}
	}
	return got
}

// check waits until the archive holds exactly the stored messages.
func (a archive) check(t *testing.T, stored sequences) {
	poll(func() bool { return reflect.DeepEqual(stored, a.read(t)) })
	require.Equal(t, stored, a.read(t), "archive")
}
