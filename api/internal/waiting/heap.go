package waiting

import "time"

// entryHeap orders entries by time. It implements heap.Interface.
type entryHeap []*entry

func (h entryHeap) Len() int           { return len(h) }
func (h entryHeap) Less(i, j int) bool { return h[i].at.Before(h[j].at) }

func (h entryHeap) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].index, h[j].index = i, j
}

func (h *entryHeap) Push(value any) {
	e := value.(*entry)
	e.index = len(*h)
	*h = append(*h, e)
}

func (h *entryHeap) Pop() any {
	last := len(*h) - 1
	e := (*h)[last]
	(*h)[last] = nil
	*h = (*h)[:last]
	return e
}

// countUntil counts the entries in the subtree at i whose time is not after end, up to limit.
func (h entryHeap) countUntil(i int, end time.Time, limit int) int {
	if limit <= 0 || i >= len(h) || h[i].at.After(end) {
		return 0
	}
	n := 1 + h.countUntil(2*i+1, end, limit-1)
	return n + h.countUntil(2*i+2, end, limit-n)
}

// appendUntil appends the entries in the subtree at i whose time is not after end, until found has limit.
func (h entryHeap) appendUntil(found []candidate, i int, end time.Time, limit int) []candidate {
	if len(found) >= limit || i >= len(h) || h[i].at.After(end) {
		return found
	}
	return h.appendUntil(h.appendUntil(append(found, h[i].candidate()), 2*i+1, end, limit), 2*i+2, end, limit)
}

// first returns the earliest time, or never.
func (h entryHeap) first() time.Time {
	if len(h) == 0 {
		return never
	}
	return h[0].at
}
