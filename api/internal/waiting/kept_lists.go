package waiting

import (
	"slices"
	"time"
)

// Without a list, every search and probe visits all partitions that wait in a back-off, and so does the listing that follows.
// A task with thousands of retrying keys would pay that several times for each job after a pause. So while idle workers watch
// a group, it keeps a long list although nobody pops, and the list answers the probes of those watches.

// longList is the number of pending partitions from which a list is kept.
const longList = 200

// twin returns the group that watches what this one pops, or the reverse. It is nil if there is none.
func (g *Group) twin() *Group {
	key := g.key
	key.watched = !key.watched
	return g.tracker.groups[key]
}

func (g *Group) hasLongList() bool {
	return g != nil && g.state == listed && len(g.list.entries) >= g.tracker.longList
}

// isKept reports whether a group stays although it is unused. A list whose ready partitions nobody takes or checks would fill
// up with those that other servers have finished.
func (g *Group) isKept(now time.Time) bool {
	return g.hasLongList() && g.twin() != nil && now.Sub(g.list.queue.first()) < idleTimeout
}

// probeLists answers the probes of the watched groups whose twins have long lists, and returns the other groups.
func (t *Tracker) probeLists(groups []*Group) (answers map[*Group]float64, others []*Group, err error) {
	var sets []checkSet
	for _, g := range groups {
		if twin := g.twin(); g.key.watched && twin.hasLongList() && !twin.refusal.until.After(time.Now()) {
			sets = append(sets, checkSet{twin, twin.list, twin.list.queue.appendUntil(nil, 0, time.Now(), maxChecked)})
		}
	}
	// The partitions that seem ready may have been finished elsewhere.
	if err = t.check(t.ctx, sets...); err != nil {
		return nil, nil, err
	}
	answers = map[*Group]float64{}
	for _, set := range sets {
		if g := set.group.twin(); set.group.state == listed && slices.Contains(groups, g) {
			answers[g] = set.group.secondsUntilReady(time.Now())
		}
		set.group.advance()
	}
	return answers, slices.DeleteFunc(slices.Clone(groups), func(g *Group) bool { _, answered := answers[g]; return answered }), nil
}

// secondsUntilReady is what a probe of the database would return for a listed group. A claim or check that is about to change
// the list does not tell the watches, so they then look again soon.
func (g *Group) secondsUntilReady(now time.Time) float64 {
	ready, checked := earlier(g.list.queue.first(), g.list.horizon).Sub(now), g.list.blocked.first().Sub(now)
	if len(g.claims) > 0 || checked <= longLease+checkStep {
		checked = longLease
	}
	return min(ready, checked).Seconds()
}
