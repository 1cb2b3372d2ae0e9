package kafka

import (
	"time"

	"github.com/google/uuid"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api/internal/waiting"
)

const (
	// maxIdleGap is how long a connection keeps waiting for writes when no further Fetch request arrives.
	maxIdleGap = time.Second
	// maxUnreadTime is how long a connection answers without reading. It limits the age of the log starts in a response,
	// because retention wakes nobody.
	maxUnreadTime = 30 * time.Second
	// minIdleWait is the shortest wait in which a request can expect to hear of a write through another server.
	minIdleWait = 5 * waiting.PollInterval
)

// idleFetch is a Fetch request that has ended at the end of all its partitions, without records. An idle consumer
// repeats that twice a second. Its Reader stays open, so that the next request need read only what has been written.
type idleFetch struct {
	reader    *waiting.Reader
	readAt    time.Time // when all partitions were last read
	logStarts map[fetchPosition]int64
	expiry    *time.Timer // closes reader
}

type fetchPosition struct {
	source  waiting.Source
	topicID uuid.UUID
	offset  int64
}

func (p *fetchedPartition) position() fetchPosition {
	position := fetchPosition{source: p.source, offset: p.first}
	if p.topicID != nil {
		position.topicID = *p.topicID
	}
	return position
}

// resumeIdleFetch returns the Reader for a request. If that repeats an idleFetch, it also fills in the partitions, and
// returns when they were read. Otherwise the time is zero.
func (r *request) resumeIdleFetch(in *kmsg.FetchRequest, partitions []*fetchedPartition) (*waiting.Reader, time.Time) {
	idle := r.idle
	if r.idle = nil; idle == nil || !idle.expiry.Stop() {
		return r.Waiting.NewReader(), time.Time{}
	}
	repeats := len(partitions) > 0 && len(partitions) == len(idle.logStarts)
	for _, p := range partitions {
		_, known := idle.logStarts[p.position()]
		repeats = repeats && known
	}
	waits := in.MinBytes > 0 && time.Duration(in.MaxWaitMillis)*time.Millisecond >= minIdleWait
	if !repeats || !waits || time.Since(idle.readAt) > maxUnreadTime || !r.Waiting.IsFollowing() || r.authorize() != nil {
		defer idle.reader.Close()
		return r.Waiting.NewReader(), time.Time{}
	}
	for _, p := range partitions {
		p.HighWatermark, p.LastStableOffset, p.LogStartOffset = p.first, p.first, idle.logStarts[p.position()]
	}
	return idle.reader, idle.readAt
}

// keepIdleFetch closes the Reader of a request, unless that is an idleFetch.
func (r *request) keepIdleFetch(reader *waiting.Reader, readAt time.Time, partitions []*fetchedPartition) {
	for _, p := range partitions {
		if p.ErrorCode != 0 || p.HighWatermark != p.first {
			reader.Close()
			return
		}
	}
	r.idle = &idleFetch{reader, readAt, map[fetchPosition]int64{}, time.AfterFunc(maxIdleGap, reader.Close)}
	for _, p := range partitions {
		r.idle.logStarts[p.position()] = p.LogStartOffset
	}
}
