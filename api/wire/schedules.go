package wire

import (
	"bytes"
	"encoding/json"
	"time"
)

// ScheduleRequest is the definition of a schedule.
type ScheduleRequest struct {
	Cron       string            `json:"cron" minLength:"1" maxLength:"1000" doc:"Five fields, or six with leading seconds; @hourly, @daily, @weekly, @monthly or @yearly; or @every with a duration such as 90s." example:"0 6 * * mon-fri"`
	Timezone   *string           `json:"timezone,omitempty" doc:"An IANA name. Defaults to UTC." example:"Europe/Berlin"`
	Payload    json.RawMessage   `json:"payload" doc:"Any JSON value. Each message has it byte for byte."`
	Partition  *string           `json:"partition,omitempty" minLength:"1" maxLength:"255" doc:"Defaults to Default."`
	Headers    map[string]string `json:"headers,omitempty" doc:"The headers of each message, which also has regent-schedule and regent-scheduled-at."`
	CatchUp    *string           `json:"catchUp,omitempty" enum:"latest,all,none" doc:"Which missed times fire after an outage: the latest (the default), all of the last 1000, or none."`
	Paused     *bool             `json:"paused,omitempty" doc:"If omitted, a new schedule is active and an existing one keeps its state."`
	MessageKey *string           `json:"messageKey,omitempty" minLength:"1" maxLength:"1024" doc:"The key of each message, as key is in a push: it selects a numbered or spread partition, and compaction matches it. Shown as the header regent-message-key of the schedule."`
	Unique     bool              `json:"unique,omitempty" doc:"Skips a time while a unique job with an equal payload is unfinished, such as the previous one. The key is shown as the header regent-unique-key."`
	UniqueKey  *string           `json:"uniqueKey,omitempty" minLength:"1" maxLength:"1024" doc:"Like unique, with this key in place of the payload."`
	ExpiresMs  *int64            `json:"expiresMs,omitempty" minimum:"1" doc:"Cancels a job unless it starts within this time after it is due. Shown as the header regent-expires-ms."`

	ApplyDefinition *bool `json:"applyDefinition,omitempty" doc:"By default, the task of the queue supplies the uniqueness, priority and expiry that are not given, and a missing key is refused. A caller that has the task's code sends false."`
}

// PeriodicSchedule is a stored schedule.
type PeriodicSchedule struct {
	Status       string            `json:"status,omitempty" enum:"created,updated,unchanged" doc:"Only in the response to a change."`
	Queue        string            `json:"queue"`
	Name         string            `json:"name"`
	Cron         string            `json:"cron"`
	Timezone     string            `json:"timezone"`
	Partition    string            `json:"partition"`
	Headers      map[string]string `json:"headers,omitempty"`
	CatchUp      string            `json:"catchUp" enum:"latest,all,none"`
	Paused       bool              `json:"paused"`
	Next         []time.Time       `json:"next" doc:"The next five times in UTC; none while the schedule is paused or has an error."`
	LastFiredAt  *time.Time        `json:"lastFiredAt" nullable:"true" doc:"The latest of its times that has fired."`
	LastMissedAt *time.Time        `json:"lastMissedAt" nullable:"true" doc:"When it last skipped times, because it had missed them or its unique key was held."`
	LastError    *string           `json:"lastError" nullable:"true" doc:"Why its times cannot be computed."`
	Encrypted    bool              `json:"encrypted" doc:"The payload is stored encrypted."`
	ProducerSub  *string           `json:"producerSub" nullable:"true" doc:"The authenticated subject that last changed the definition."`
	CreatedAt    time.Time         `json:"createdAt"`
	UpdatedAt    time.Time         `json:"updatedAt"`
	Warnings     []string          `json:"warnings,omitempty" doc:"The parts of the expression that another scheduler reads differently, and after a change the rules of a task that the schedule skips."`
	Payload      json.RawMessage   `json:"payload,omitempty" doc:"The payload, byte for byte as it was set. Lists omit it."`
}

// SchedulePage is a page of schedules in byte order of queue and name.
type SchedulePage struct {
	Schedules []PeriodicSchedule `json:"schedules"`
	Next      string             `json:"next,omitempty" doc:"The value of after for the next page; absent on the last."`
}

// ScheduleFiring identifies the message that a schedule sends on request.
type ScheduleFiring struct {
	MessageID     string    `json:"messageId" format:"uuid"`
	TransactionID string    `json:"transactionId"`
	ScheduledAt   time.Time `json:"scheduledAt" doc:"The time in its header regent-scheduled-at."`
}

// ScheduleDeletion is the result of deleting a schedule.
type ScheduleDeletion struct {
	Deleted bool `json:"deleted" doc:"False if the schedule did not exist."`
}

// CronTimes holds the times at which an expression would fire.
type CronTimes struct {
	Next []time.Time `json:"next" doc:"The next five times in UTC."`
}

// Verbatim returns the request as JSON with the payload exactly as it is, which json.Marshal would reformat.
func (r ScheduleRequest) Verbatim() ([]byte, error) {
	payload := r.Payload
	r.Payload = nil
	text, err := json.Marshal(r)
	return WithPayload(text, payload), err
}

// WithPayload replaces the first null payload of an encoded request.
func WithPayload(request, payload []byte) []byte {
	// A quotation mark inside a string is escaped, so the first match is the member itself.
	return bytes.Replace(request, []byte(`"payload":null`), append([]byte(`"payload":`), payload...), 1)
}
