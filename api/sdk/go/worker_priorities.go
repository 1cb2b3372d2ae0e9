package regent

import (
	"context"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// priorityWait is how long a request waits for an urgent job, and how long the next is delayed after a failure.
const priorityWait = 2 * time.Second

// followPriorities keeps a request at the server while tasks compete for slots, until ctx is done. A task that waits for one does
// not pop, so only this shows it an urgent job behind its backlog. The pops report any outage. The Python and TypeScript clients do the same.
func (s *slots) followPriorities(ctx context.Context, c *Client) {
	for s.contested.wait(ctx) {
		for tasks := s.contestants(); tasks != nil && ctx.Err() == nil; tasks = s.contestants() {
			sent := time.Now()
			limited, cancel := context.WithTimeout(ctx, priorityWait+responseTimeout)
			response, _ := receive[rest.PriorityWaitResponse](c.WaitForPriorities(context.WithValue(limited, handWritten{}, true),
				rest.PriorityWaitRequest{Tasks: tasks, TimeoutMs: int32(priorityWait.Milliseconds())}))
			cancel()
			if s.raise(response.Tasks); len(response.Tasks) == 0 {
				sleep(ctx, priorityWait-time.Since(sent))
			}
		}
	}
}

// contestants returns the tasks whose jobs can differ in priority, or nil unless tasks compete for slots.
func (s *slots) contestants() (tasks []rest.TaskPriority) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, h := range s.shares {
		if s.isContested() && h.keyed == "" {
			priority := [...]Priority{PriorityLow, PriorityNormal, PriorityHigh}[h.rank+1]
			tasks = append(tasks, rest.TaskPriority{Queue: h.task, ConsumerGroup: optional(h.group), Priority: string(priority)})
		}
	}
	return tasks
}

// raise lifts the ranks of tasks to those of the jobs that the server has ready.
func (s *slots) raise(tasks []rest.TaskPriority) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, task := range tasks {
		for _, h := range s.shares {
			if h.task == task.Queue {
				h.rank = max(h.rank, ranks[Priority(task.Priority)])
			}
		}
	}
}
