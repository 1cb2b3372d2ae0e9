package regenttest

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/internal/capture"
	"regent.local/regent/api/sdk/go/rest"
)

// spawn has the children of one spawn, with an element for each item. Items with equal IDs have the same child.
type spawn struct {
	task     string
	children []*job
	byID     map[string]*job
	// stored counts the children with each ID or payload, and seen those that the parent's latest attempt has sent.
	stored, seen map[item]int
}

type item struct{ id, payload string }

// Spawn implements capture.Store.
func (s *store) Spawn(chunk capture.Chunk) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	parent := s.find(chunk.Parent)
	if parent.spawns[chunk.Name] == nil {
		if err := parent.journal.add(&rest.JournalEntry{Kind: "spawn", Name: chunk.Name, Call: &chunk.Call, State: "started"}); err != nil {
			return err
		}
		parent.spawns[chunk.Name] = &spawn{task: chunk.Queue, byID: map[string]*job{}, stored: map[item]int{}}
	}
	sp := parent.spawns[chunk.Name]
	if chunk.IsFirst {
		sp.seen = map[item]int{}
	}
	if chunk.Task != nil {
		s.childTasks[chunk.Queue] = chunk.Task
	}
	for _, c := range chunk.Jobs {
		key := item{id: c.Options.(regent.EnqueueOptions).ID}
		if key.id == "" {
			key.payload = string(c.Payload)
		}
		if sp.seen[key]++; sp.seen[key] <= sp.stored[key] {
			continue
		}
		if key.id == "" || sp.byID[key.id] == nil {
			child, err := s.enqueueChild(parent, c)
			if err != nil {
				return fmt.Errorf("spawn %q: %w", chunk.Name, err)
			}
			sp.byID[key.id] = child
		}
		sp.children = append(sp.children, sp.byID[key.id])
		sp.stored[key]++
	}
	if chunk.IsLast {
		e := parent.entry("spawn", chunk.Name, 0)
		e.State, e.EndedAt = "completed", new(time.Now())
	}
	return nil
}

var errAncestorKey = errors.New("a child has the task and key of an unfinished ancestor, so it could never run")

func (s *store) enqueueChild(parent *job, c capture.Job) (*job, error) {
	o := c.Options.(regent.EnqueueOptions)
	if c.Partition == "" {
		o.Priority = cmp.Or(o.Priority, parent.options.Priority)
	}
	headers := regent.Headers{"regent-parent": parent.status.Reference}
	maps.Copy(headers, o.Headers)
	o.Headers = headers
	c.Options = o
	for a := parent; a != nil; a = a.waiter() {
		if !a.hasEnded() && a.Task == c.Task && (c.Ordered && a.Partition == c.Partition || a.holds(uniqueKey(c))) {
			return nil, errAncestorKey
		}
	}
	child := s.add(c.Task, c.Partition, "")
	s.requests++
	child.parent, child.key, child.request = parent, uniqueKey(c), s.requests
	child.schedule(c, o)
	s.claimKey(child)
	return child, nil
}

// claimKey gives a job its unique key, unless it must wait for another job that has it.
func (s *store) claimKey(j *job) {
	holder := s.holder(j)
	j.awaitsKey = holder != nil && holder != j
	if !j.awaitsKey {
		s.byKey[j.key] = j
	}
}

// ownChildren leaves out those that an enqueue also relies on.
func (sp *spawn) ownChildren() []*job {
	return slices.DeleteFunc(slices.Clone(sp.children), func(child *job) bool { return child.isShared })
}

// firstError returns the error of the first child that has failed, or nil.
func (sp *spawn) firstError() *string {
	for _, child := range sp.children {
		switch {
		case child.isReleased:
			return new("it was canceled")
		case child.hasEnded() && child.status.State != rest.JobCompleted:
			return cmp.Or(child.status.LastError, new("it was canceled"))
		}
	}
	return nil
}

func (sp *spawn) counts() rest.ChildCounts {
	n := rest.ChildCounts{Task: sp.task, Total: int64(len(sp.children))}
	for _, child := range sp.children {
		switch {
		case child.isReleased:
			n.Failed++
		case !child.hasEnded():
			n.Unfinished++
		case child.status.State == rest.JobCompleted:
			n.Completed++
		default:
			n.Failed++
		}
	}
	return n
}

func (sp *spawn) outcomes() []rest.Child {
	outcomes, size := make([]rest.Child, len(sp.children)), 0
	for i, child := range sp.children {
		o := rest.Child{Index: int32(i), Reference: child.status.Reference, State: string(child.state())}
		switch {
		case child.isReleased:
			o.State = string(rest.JobCanceled)
		case !child.hasEnded():
			o.State = string(regent.JobUnfinished)
		case child.status.State != rest.JobCompleted:
			o.Error = child.status.LastError
		case child.status.OutputError != nil:
			o.OutputLost, o.Error = new(true), child.status.OutputError
		default:
			o.Output = child.status.Output
		}
		if len(o.Output) > 0 && string(o.Output) != "null" {
			size += len(o.Output)
			if size > maxJournalBytes {
				o.Output, o.OutputLost, o.Error = nil, new(true), new("the outputs of the children have more than 16 MiB in all")
			}
		}
		outcomes[i] = o
	}
	return outcomes
}
