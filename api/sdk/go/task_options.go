package regent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"time"
	"unicode/utf8"

	"regent.local/regent/api/sdk/go/rest"
)

const (
	defaultTaskConcurrency = 10
	// defaultTaskBackoff is what the database gives a task's new queue.
	defaultTaskBackoff = 5 * time.Second
	// conflatingGroup runs the tasks with OneRunPer, because queue mode cannot conflate.
	conflatingGroup = "tasks"
	// cronSchedule is the name of the schedule that the option Cron defines.
	cronSchedule = "cron"
)

// TaskOptions holds the options of a task with the payload P. The zero value is valid. At most one of OrderBy,
// OneRunPer and PartitionBy may be set.
type TaskOptions[P any] struct {
	// RetryLimit is the number of retries before a job becomes a dead letter, such as new(5). A new queue has 12.
	RetryLimit *int
	// Backoff is the delay before the first retry; a negative value means none. A new queue has 5 seconds, rising to MaxBackoff.
	Backoff time.Duration
	// Timeout limits each attempt, as Consumer.Timeout does. With Steps, it is an error of the steps that are running;
	// see [Step]. By default there is no limit.
	Timeout time.Duration
	// Concurrency is the number of jobs that each worker runs at once. The default is 10.
	Concurrency int
	// MaxConcurrency limits the jobs that all workers together run at once.
	MaxConcurrency int
	// RateLimit limits the attempts that all workers together start.
	RateLimit Rate
	// Priority is that of jobs that are enqueued without one. That of a task with a key only ranks it among the tasks
	// of a worker that has reached MaxRunning.
	Priority Priority
	// OrderBy returns a key. Jobs with equal keys run one at a time, in order.
	OrderBy func(P) string
	// OneRunPer returns a key. Of the waiting jobs with equal keys only the newest runs, which completes the others.
	OneRunPer func(P) string
	// PartitionBy returns a key, such as a customer. Jobs with different keys take turns.
	PartitionBy func(P) string
	// PartitionConcurrency limits the jobs of one key that run at once. It needs PartitionBy.
	PartitionConcurrency int
	// PartitionRate limits the attempts for each key. It needs OrderBy, OneRunPer or PartitionBy.
	PartitionRate Rate
	// Rollout is how long a job waits for a newer worker if its payload, a recorded result or a signal cannot be decoded, before it
	// becomes a dead letter. The default is 10 minutes; a negative value means not at all.
	Rollout time.Duration
	// OnFailure runs at least once for each dead letter, also after a crash, in any worker that has it. It is the handler of
	// a task with the default options, whose name is this one's followed by ".on_failure".
	OnFailure func(context.Context, Failure[P]) error
	// OnCancel runs at least once for each canceled job that has ever been started, to release what its steps have reserved. A
	// cancellation then interrupts neither the job nor its descendants; see [JobCanceled]. The hook runs when they have ended, and
	// until it has completed the job is canceling and keeps its keys.
	//
	// It needs Steps. Like OnFailure, it is the handler of a task, whose name ends in ".on_cancel".
	OnCancel func(context.Context, Cancellation[P]) error
	// RetryOn reports whether a job is retried after an error, which includes ErrTimeout and a *PanicError. If not, it
	// becomes a dead letter at once, or its step fails for good. It is not asked about ErrDead, RetryAfter, Postpone or a crash.
	RetryOn func(error) bool
	// MaxBackoff is the longest delay between attempts. A new queue has an hour.
	MaxBackoff time.Duration
	// Cron enqueues a job with the zero value of P at these times, once however many workers there are; see Schedule.Cron.
	// Removing the option ends the schedule. If the task is unique, a time is skipped while the previous job is unfinished.
	Cron string
	// Timezone is that of Cron: an IANA name, or UTC if empty.
	Timezone string
	// Unique makes a job a duplicate if an unfinished job has an equal payload. See [Job.Duplicate].
	Unique bool
	// UniqueBy is Unique with a key of up to 1024 bytes in place of the payload.
	UniqueBy func(P) string
	// Expires is the time after a job became due from which no attempt starts. A job that has failed, or was blamed for a
	// crash, is then a dead letter. Any other is canceled.
	Expires time.Duration
	// Steps lets the handler, and its hooks, use [Step], [Sleep], [WaitForSignal] and [Task.Spawn]. After each retry or wait,
	// the handler runs again from the top, and the calls that are in the job's journal return their recorded results. It cannot
	// acknowledge its own job. A task without this option treats a job that has recorded steps like an undecodable payload.
	// It cannot be combined with OneRunPer.
	Steps bool
	// Mailbox lets each job take values from [Job.Send] with [Receive] and [CloseMailbox]. It needs Steps.
	Mailbox bool
}

// Rate allows a number of messages in a number of seconds. The zero value is no limit.
type Rate struct{ Messages, PerSeconds int }

// taskSettings holds checked options and what follows from them.
type taskSettings[P any] struct {
	name, group string
	options     TaskOptions[P]
	keyOption   string // the name of the option that key comes from, if any
	key         func(P) string
	// Producers send definition. Workers send workerDefinition, which also has the schedule.
	definition, workerDefinition rest.QueueDefinition
}

func (o TaskOptions[P]) settings(name string) (s taskSettings[P], err error) {
	if name == "" || !utf8.ValidString(name) {
		return s, errors.New("the name must be UTF-8 and not empty")
	}
	s = taskSettings[P]{name: name, group: queueMode, options: o}
	if err := cmp.Or(checkUnit("Expires", o.Expires), checkUnit("Timeout", o.Timeout), checkUnit("Rollout", o.Rollout)); err != nil {
		return s, fmt.Errorf("the option %w", err)
	}
	keyOptions := []string{"OrderBy", "OneRunPer", "PartitionBy"}
	for i, key := range []func(P) string{o.OrderBy, o.OneRunPer, o.PartitionBy} {
		if key == nil {
			continue
		}
		if s.key != nil {
			return s, fmt.Errorf("%s cannot be combined with %s", s.keyOption, keyOptions[i])
		}
		s.key, s.keyOption = key, keyOptions[i]
	}
	switch {
	case o.PartitionConcurrency != 0 && o.PartitionBy == nil:
		return s, errors.New("PartitionConcurrency needs PartitionBy")
	case o.PartitionRate != Rate{} && s.key == nil:
		return s, errors.New("PartitionRate needs OrderBy, OneRunPer or PartitionBy")
	case o.Timeout < 0:
		return s, fmt.Errorf("the option Timeout must not be negative, but is %v", o.Timeout)
	case o.Expires < 0:
		return s, fmt.Errorf("the option Expires must not be negative, but is %v", o.Expires)
	case o.Timezone != "" && o.Cron == "":
		return s, errors.New("the option Timezone needs Cron")
	case o.Steps && o.OneRunPer != nil:
		return s, errors.New("the option Steps cannot be combined with OneRunPer, because a newer job would replace one that is halfway done; use OrderBy")
	case o.OnCancel != nil && !o.Steps:
		return s, errors.New("the option OnCancel needs Steps")
	case o.Mailbox && !o.Steps:
		return s, errors.New("the option Mailbox needs Steps")
	case o.OneRunPer != nil:
		s.group = conflatingGroup
	}
	s.definition, err = o.definition()
	s.definition.Jobs = &rest.JobRules{
		Unique: optional(o.Unique && o.UniqueBy == nil), NeedsUniqueKey: optional(o.UniqueBy != nil), NeedsPartition: optional(s.key != nil),
		Priority: optional(string(o.Priority)), ExpiresMs: optional(wholeMilliseconds(o.Expires)), OnCancel: optional(o.OnCancel != nil),
		Mailbox: optional(o.Mailbox),
	}
	s.workerDefinition = s.definition
	if err = cmp.Or(err, o.Priority.check()); err == nil && o.Cron != "" {
		s.workerDefinition.Schedules, err = s.schedules()
	}
	return s, err
}

// schedules returns the schedule of the option Cron, whose jobs are those that Enqueue would make of the zero value.
func (s *taskSettings[P]) schedules() (*[]rest.TaskSchedule, error) {
	j, err := s.newJob(*new(P), EnqueueOptions{}, false)
	if err != nil {
		return nil, fmt.Errorf("the option Cron enqueues the zero value of the payload: %w", err)
	}
	schedule := rest.TaskSchedule{
		Name: cronSchedule, Cron: s.options.Cron, Timezone: optional(s.options.Timezone), Payload: &j.payload,
		Partition: optional(j.partition), Priority: optional(string(j.Priority)), UniqueKey: optional(j.UniqueKey),
		Unique: optional(j.uniquePayload), ExpiresMs: optional(wholeMilliseconds(j.Expires)),
	}
	return &[]rest.TaskSchedule{schedule}, nil
}

// definition checks the server's ranges, so that a mistake is found when the program starts and not by a request.
func (o TaskOptions[P]) definition() (d rest.QueueDefinition, err error) {
	within := func(name string, value, least, most int64) int32 {
		if value < least || value > most {
			err = cmp.Or(err, fmt.Errorf("%s must be from %d to %d, not %d", name, least, most, value))
		}
		return int32(value)
	}
	limit := func(name string, value int, most int64) *int32 {
		if value == 0 {
			return nil
		}
		return new(within(name, int64(value), 1, most))
	}
	rate := func(name string, r Rate) *rest.RateLimit {
		if r == (Rate{}) {
			return nil
		}
		return &rest.RateLimit{
			Messages:   within(name+".Messages", int64(r.Messages), 1, 1_000_000_000),
			PerSeconds: within(name+".PerSeconds", int64(r.PerSeconds), 1, 31_536_000),
		}
	}
	limit("Concurrency", o.Concurrency, 1_000_000)
	d = rest.QueueDefinition{
		Ordered:              new(o.OrderBy != nil || o.OneRunPer != nil),
		MaxConcurrency:       limit("MaxConcurrency", o.MaxConcurrency, 1_000_000),
		RateLimit:            rate("RateLimit", o.RateLimit),
		PartitionConcurrency: limit("PartitionConcurrency", o.PartitionConcurrency, 1000),
		PartitionRate:        rate("PartitionRate", o.PartitionRate),
	}
	if o.OneRunPer != nil {
		d.Conflation = new(true)
	}
	if o.RetryLimit != nil {
		d.RetryLimit = new(within("RetryLimit", int64(*o.RetryLimit), 0, math.MaxInt32))
	}
	if o.Backoff > 0 {
		d.RetryBackoffMs = new(within("Backoff, in milliseconds,", o.Backoff.Milliseconds(), 1, math.MaxInt32))
	} else if o.Backoff < 0 {
		d.RetryBackoffMs = new(int32(0))
	}
	if o.MaxBackoff != 0 {
		d.RetryBackoffMaxMs = new(within("MaxBackoff, in milliseconds,", o.MaxBackoff.Milliseconds(), 1, math.MaxInt32))
		if o.MaxBackoff < cmp.Or(o.Backoff, defaultTaskBackoff) { // a queue never shortens the first delay
			d.RetryBackoffMs = d.RetryBackoffMaxMs
		}
	}
	return d, err
}
