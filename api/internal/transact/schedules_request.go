package transact

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/payloadkey"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/input"
)

var (
	scheduleMembers = codec.MemberNames(wire.ScheduleRequest{})
	// The members of a response are ignored, so that a client can change one and send it back.
	storedScheduleMembers = codec.MemberNames(wire.PeriodicSchedule{})
)

// sentSchedule is a wire.ScheduleRequest that keeps the text of some members, and tells an absent cron from an empty one.
type sentSchedule struct {
	wire.ScheduleRequest
	Cron    *string       `json:"cron"`
	Payload codec.Raw     `json:"payload"`
	Headers codec.Headers `json:"headers"`
}

// ParseSchedule parses the definition of a schedule. The database validates the expression and the zone.
func (c *Committer) ParseSchedule(body []byte) (args db.StoreScheduleParams, err error) {
	var r sentSchedule
	if err := r.decode(body); err != nil {
		return args, err
	}
	if err := c.checkSchedulePayload("payload", string(r.Payload)); err != nil {
		return args, err
	}
	args = db.StoreScheduleParams{
		Cron: *r.Cron, Timezone: r.Timezone, Partition: r.Partition, CatchUp: r.CatchUp, Payload: []byte(r.Payload),
		Paused: r.Paused, ApplyDefinition: r.ApplyDefinition == nil || *r.ApplyDefinition, NullPayload: r.Payload == "null",
	}
	if r.Headers.Text != nil {
		args.Headers = []byte(*r.Headers.Text)
	}
	if added := r.optionHeaders(); len(added) > 0 {
		headers := wire.Headers{}
		_ = json.Unmarshal(args.Headers, &headers) // they are valid, or there are none
		maps.Copy(headers, added)
		args.Headers, err = json.Marshal(headers)
	}
	return args, err
}

// CheckTaskSchedules applies the limits of ParseSchedule to the payloads in the definition of a task.
func (c *Committer) CheckTaskSchedules(definition wire.QueueDefinition) error {
	if definition.Schedules == nil {
		return nil
	}
	for i, schedule := range *definition.Schedules {
		if err := c.checkSchedulePayload("schedules["+strconv.Itoa(i)+"].payload", string(schedule.Payload)); err != nil {
			return err
		}
	}
	return nil
}

func (c *Committer) checkSchedulePayload(field, payload string) error {
	switch {
	case len(payload) > c.cfg.Timers.MaxPayloadBytes:
		return payloadTooLargeToSchedule(field, c.cfg.Timers.MaxPayloadBytes)
	case !codec.IsJSON("[[[" + payload + "]]]"): // the levels around a payload in a pop response
		return wire.BadField(field, "is nested too deeply")
	}
	return nil
}

// optionHeaders returns the options that a schedule stores as headers. The database validates them.
func (r *sentSchedule) optionHeaders() wire.Headers {
	headers := wire.WithMessageKey(wire.Headers{}, r.MessageKey)
	if r.UniqueKey != nil {
		headers[wire.UniqueKeyHeader] = *r.UniqueKey
	} else if r.Unique {
		headers[wire.UniqueKeyHeader] = payloadkey.Of(string(r.Payload))
	}
	if r.ExpiresMs != nil {
		headers[wire.ExpiresMsHeader] = strconv.FormatInt(*r.ExpiresMs, 10)
	}
	return headers
}

func (r *sentSchedule) decode(body []byte) error {
	ignored, err := codec.Decode(body, r)
	if err != nil {
		return err
	}
	for _, name := range ignored {
		// Ignoring a misspelled timezone, for example, would make the schedule fire at other times than were meant.
		if _, stored := input.Match(name, storedScheduleMembers...); !stored {
			return wire.BadField(wire.Clip(name, 64), "is unknown; the members are "+strings.Join(scheduleMembers, ", "))
		}
	}
	switch {
	case r.Cron == nil:
		return wire.BadField("cron", "is required")
	case r.Payload == "":
		return wire.BadField("payload", "is required")
	case r.MessageKey != nil && *r.MessageKey == "":
		return wire.BadField("messageKey", "must not be empty")
	}
	var top codec.Position
	return cmp.Or(
		top.Check("cron", r.Cron, codec.CheckText),
		top.Check("timezone", r.Timezone, codec.CheckText),
		top.Check("partition", r.Partition, codec.CheckName),
		top.Check("messageKey", r.MessageKey, codec.CheckKey),
		top.Check("uniqueKey", r.UniqueKey, codec.CheckKey),
		top.Check("catchUp", r.CatchUp, checkCatchUp),
	)
}

func checkCatchUp(policy string) string {
	if slices.Contains([]string{"latest", "all", "none"}, policy) {
		return ""
	}
	return "must be latest, all or none"
}

func payloadTooLargeToSchedule(field string, limit int) error {
	e := wire.NewError(http.StatusRequestEntityTooLarge, "", field+" is larger than "+strconv.Itoa(limit)+" bytes")
	e.Invalid = field
	return e
}
