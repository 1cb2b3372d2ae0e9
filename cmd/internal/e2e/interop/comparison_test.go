package interop

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"
)

var scenarios = map[string]func(*session){
	"connections": connections, "metadata": metadata, "topics": topics, "settings": settings, "absent": absentFeatures,
	"batches": batches, "sequences": sequences, "reading": reading,
	"membership": membership, "static": staticMembership, "offsets": offsets, "consumers": consumers, "invalid": invalidHeartbeats,
	"transactions": transactions, "fencing": fencing, "pending": transactionalOffsets, "inspection": inspection,
}

// testComparison runs every scenario against both brokers, with the lowest and the highest versions that Regent advertises.
func testComparison(t *testing.T, r *installation) {
	apache := startApache(t, r.key)
	lowest, highest := map[int16]int16{}, map[int16]int16{}
	probe := &session{t: t, address: r.open}
	for _, api := range probe.send(&kmsg.ApiVersionsRequest{})().(*kmsg.ApiVersionsResponse).ApiKeys {
		lowest[api.ApiKey], highest[api.ApiKey] = api.MinVersion, api.MaxVersion
	}
	lowest[kmsg.Produce.Int16()] = 3 // both brokers advertise the versions below, and refuse them
	probe.connect(apache.open)
	await(t, "Apache Kafka's group coordinator", func() bool {
		return probe.send(&kmsg.FindCoordinatorRequest{CoordinatorKey: "g"})().(*kmsg.FindCoordinatorResponse).ErrorCode == 0 &&
			probe.send(&kmsg.DescribeGroupsRequest{Groups: []string{"g"}})().(*kmsg.DescribeGroupsResponse).Groups[0].ErrorCode == 0
	})
	await(t, "Apache Kafka's transaction coordinator", func() bool {
		return probe.send(&kmsg.FindCoordinatorRequest{Version: 1, CoordinatorKey: "x", CoordinatorType: 1})().(*kmsg.FindCoordinatorResponse).ErrorCode == 0 &&
			probe.send(initProducer(new("x")))().(*kmsg.InitProducerIDResponse).ErrorCode == 0
	})

	compared, used, total := map[[2]int16]bool{}, map[int]bool{}, 0
	for level, versions := range map[string]map[int16]int16{"lowest": lowest, "highest": highest} {
		for name, scenario := range scenarios {
			t.Run(name+"-"+level, func(t *testing.T) {
				play := func(b broker) []step {
					s := &session{broker: b, t: t, prefix: name + "-" + level + "-", versions: versions, address: b.open}
					scenario(s)
					return slices.DeleteFunc(s.steps, func(s step) bool { return s.fields == nil })
				}
				theirs, ours := play(apache), play(r.broker)
				require.Len(t, ours, len(theirs))
				for i, step := range ours {
					compared[[2]int16{step.key, step.version}], total = true, total+1
					if lines := unexplained(theirs[i], step, used); len(lines) > 0 {
						t.Errorf("%s, version %d:\n%s", step.label, step.version, strings.Join(lines[:min(len(lines), 12)], "\n"))
					}
				}
			})
		}
	}
	t.Logf("compared the responses to %d requests", total)
	for key := range lowest {
		assert.True(t, compared[[2]int16{key, lowest[key]}] && compared[[2]int16{key, highest[key]}], "%s is compared", kmsg.NameForKey(key))
	}
	var tables string
	for _, page := range []string{"reference/kafka.md", "../api/internal/kafka/README.md"} {
		_, table, _ := strings.Cut(manual(t, page), "## Differences from Kafka")
		tables += table
	}
	for i, d := range accepted {
		assert.True(t, strings.Contains(tables, "\n| "+d.row+" |"), "a table of differences has the row %q", d.row)
		assert.True(t, used[i], "the difference %v occurs", d)
	}
}

// unexplained returns the differences between two responses that are not accepted, and marks the accepted ones as used.
func unexplained(theirs, ours step, used map[int]bool) (lines []string) {
	paths := maps.Clone(theirs.fields)
	maps.Copy(paths, ours.fields)
	missing := "none yet" // the element that only one response has, whose fields need no lines of their own
	for _, path := range slices.Sorted(maps.Keys(paths)) {
		a, inTheirs := theirs.fields[path]
		b, inOurs := ours.fields[path]
		closed := theirs.fields["closed"] != ours.fields["closed"]
		if a == b && inTheirs == inOurs || strings.HasPrefix(path, missing+".") || closed && path != "closed" {
			continue
		}
		if inTheirs != inOurs {
			missing = path
		}
		line := fmt.Sprintf("%s: Kafka %s, Regent %s", path, a, b)
		if i := slices.IndexFunc(accepted, func(d difference) bool {
			return regexp.MustCompile("^("+d.request+")").MatchString(ours.label) && regexp.MustCompile(d.line).MatchString(line)
		}); i >= 0 {
			used[i] = true
		} else {
			lines = append(lines, line)
		}
	}
	return lines
}
