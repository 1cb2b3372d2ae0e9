package wire

import "time"

// TimerQueuePage is a page of the queues that have pending timers, by name.
type TimerQueuePage struct {
	Queues []TimerQueue `json:"queues"`
	Next   string       `json:"next,omitempty" doc:"Pass as after to get the next page. Absent on the last page."`
}

// TimerQueue counts the pending timers of one queue.
type TimerQueue struct {
	Queue         string     `json:"queue" example:"reminders"`
	Timers        int64      `json:"timers" doc:"Pending timers, up to 10000." example:"17"`
	Capped        bool       `json:"capped" doc:"Whether the queue has more timers than were counted."`
	Failing       *int64     `json:"failing" nullable:"true" doc:"Timers that have failed to fire. Null if capped." example:"0"`
	NextDeliverAt *time.Time `json:"nextDeliverAt" nullable:"true" doc:"When the earliest timer is due. Null if capped."`
}
