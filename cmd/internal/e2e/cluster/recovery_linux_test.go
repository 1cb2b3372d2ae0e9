package cluster

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"text/tabwriter"
	"time"

	"github.com/stretchr/testify/assert"
)

// timings holds measured seconds by fault and by what was awaited.
type timings struct {
	mu      sync.Mutex
	seconds map[string][]float64
}

func (m *timings) add(fault, what string, d time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.seconds[fault+"\t"+what] = append(m.seconds[fault+"\t"+what], d.Seconds())
}

func (m *timings) String() string {
	var out strings.Builder
	table := tabwriter.NewWriter(&out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "fault\tseconds until\tmedian\tmaximum")
	for _, row := range slices.Sorted(maps.Keys(m.seconds)) {
		values := slices.Sorted(slices.Values(m.seconds[row]))
		fmt.Fprintf(table, "%s\t%.1f\t%.1f\n", row, values[len(values)/2], values[len(values)-1])
	}
	table.Flush()
	return out.String()
}

// awaitRecovery waits until every part of Regent works on the current primary, and records how long
// after since each did. A commit without Regent shows how much of that time PostgreSQL needed.
func (d *deployment) awaitRecovery(fault string, since time.Time) {
	primary := d.primary
	conditions := map[string]func() bool{
		"plain SQL commit": func() bool { return primary.holds(`pg_logical_emit_message(true, 'test', ''::text) IS NOT NULL`) },
		"push":             func() bool { return d.servers[0].push("probe", "p", 0) == "queued" },
		"spool replayed":   func() bool { return d.servers[1].push("probe", "p", 0) == "queued" },
		"sink":             func() bool { return d.archive.writtenAfter(since) },
		"timers": func() bool {
			return primary.holds(`max(s.created_at) > $1 FROM queen.log_segments s
				JOIN queen.log_partitions p ON p.id = s.partition_id WHERE p.name = 'timers'`, since)
		},
		"listeners": func() bool {
			return primary.holds(`count(*) >= 2 FROM pg_stat_activity WHERE application_name = 'regent listen'`)
		},
		"maintenance": func() bool {
			return primary.holds(`max(last_start_at) > $1 FROM queen.maintenance_leases WHERE task = 'retention'`, since)
		},
		"read-only server": func() bool { return succeeds(d.reader.address, "/api/v1/resources/queues/"+queue, "") },
	}
	var waits sync.WaitGroup
	for what, condition := range conditions {
		waits.Go(func() {
			assert.True(d.t, poll(condition), "%s: %s did not recover", fault, what)
			d.timings.add(fault, what, time.Since(since))
		})
	}
	if waits.Wait(); d.t.Failed() {
		d.t.FailNow()
	}
}

// awaitFailover records the time from a fault to the promotion, and the recovery from there.
func (d *deployment) awaitFailover(fault string) {
	began := time.Now()
	promoted := d.awaitPromotion()
	d.timings.add(fault, "(promotion)", promoted.Sub(began))
	d.awaitRecovery(fault, promoted)
}
