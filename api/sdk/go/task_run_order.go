package regent

import (
	"cmp"
	"slices"
)

// The journal lists its entries, and a rewind forgets them, in the order in which the handler has called them. Goroutines do not
// begin in the order of their go statements; the last one is often the first. So calls get their places only when one of them
// needs its place or ends. Until then all of them are in progress, none can depend on another's result, and any order is valid.

// addUnordered puts a new call before those of goroutines that the same one has started later. The mutex must be held.
func (r *jobRun) addUnordered(c *runCall) {
	i := slices.IndexFunc(r.unordered, func(other *runCall) bool { return c.branch.precedes(other.branch) })
	if i < 0 {
		i = len(r.unordered)
	}
	r.unordered = slices.Insert(r.unordered, i, c)
}

// isReplayed reports whether the journal is open and has an entry that has ended.
func (r *jobRun) isReplayed(key entryKey) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	_, found := r.entries[key]
	return found
}

// precedes compares the numbers of two goroutines with the same creator. They rise while that stays on one processor.
func (g goroutine) precedes(other goroutine) bool {
	return g.creator == other.creator && cmp.Or(cmp.Compare(len(g.id), len(other.id)), cmp.Compare(g.id, other.id)) < 0
}

// orderOf returns the place of a call in the journal, which is open.
func (r *jobRun) orderOf(c *runCall) int32 {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.assignOrders()
	return c.order
}

// assignOrders gives each call the place of its entry, or else the next one. The mutex must be held.
func (r *jobRun) assignOrders() {
	for _, c := range r.unordered {
		entry, isKnown := r.entries[c.entryKey]
		if !isKnown {
			entry, isKnown = r.retrying[c.entryKey]
		}
		c.order = r.lastOrder + 1
		if isKnown {
			c.order = orZero(entry.Call)
		}
		r.lastOrder = max(r.lastOrder, c.order)
	}
	r.unordered = nil
}
