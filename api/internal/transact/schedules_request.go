package transact

import (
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

// scheduleRequest holds the members of a wire.ScheduleRequest while they are read.
type scheduleRequest struct {
	cron, timezone, partition, catchUp, messageKey, uniqueKey     codec.OptionalText
	headers                                                       codec.OptionalHeaders
	payload                                                       string
	paused, unique, apply                                         *bool
	expiresMs                                                     *int64
	seenPayload, seenPaused, seenUnique, seenExpiresMs, seenApply bool
}

// ParseSchedule parses the definition of a schedule. The database validates the expression and the zone.
func (c *Committer) ParseSchedule(body []byte) (args db.StoreScheduleParams, err error) {
	var r scheduleRequest
	s := codec.NewScanner(body)
	switch err := s.Document(func(name string) error { return r.scan(s, name) }); {
	case err != nil:
		return args, err
	case !r.cron.Present:
		return args, s.Missing("cron")
	case !r.seenPayload:
		return args, s.Missing("payload")
	case r.messageKey.Present && r.messageKey.Text == "":
		return args, wire.BadField("messageKey", "must not be empty")
	}
	if err := c.checkSchedulePayload("payload", r.payload); err != nil {
		return args, err
	}
	args = db.StoreScheduleParams{
		Cron: r.cron.Text, Timezone: r.timezone.Pointer(), Partition: r.partition.Pointer(), CatchUp: r.catchUp.Pointer(),
		Payload: []byte(r.payload), Paused: r.paused, ApplyDefinition: r.apply == nil || *r.apply, NullPayload: r.payload == "null",
	}
	if r.headers.Text != nil {
		args.Headers = []byte(*r.headers.Text)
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
func (r *scheduleRequest) optionHeaders() wire.Headers {
	headers := wire.WithMessageKey(wire.Headers{}, r.messageKey.Pointer())
	if r.uniqueKey.Present {
		headers[wire.UniqueKeyHeader] = r.uniqueKey.Text
	} else if r.unique != nil && *r.unique {
		headers[wire.UniqueKeyHeader] = payloadkey.Of(r.payload)
	}
	if r.expiresMs != nil {
		headers[wire.ExpiresMsHeader] = strconv.FormatInt(*r.expiresMs, 10)
	}
	return headers
}

func (r *scheduleRequest) scan(s *codec.Scanner, name string) (err error) {
	member, _ := input.Match(name, scheduleMembers...)
	switch member {
	case "cron":
		return r.cron.Scan(s, member, codec.CheckText)
	case "timezone":
		return r.timezone.Scan(s, member, codec.CheckText)
	case "partition":
		return r.partition.Scan(s, member, codec.CheckName)
	case "messageKey":
		return r.messageKey.Scan(s, member, codec.CheckKey)
	case "catchUp":
		return r.catchUp.Scan(s, member, checkCatchUp)
	case "payload":
		if err = s.Once(&r.seenPayload, member); err == nil {
			r.payload, err = s.Raw()
		}
		return err
	case "headers":
		return r.headers.Scan(s)
	case "paused":
		return scanOptional(s, member, &r.seenPaused, &r.paused, "a boolean")
	case "unique":
		return scanOptional(s, member, &r.seenUnique, &r.unique, "a boolean")
	case "applyDefinition":
		return scanOptional(s, member, &r.seenApply, &r.apply, "a boolean")
	case "uniqueKey":
		return r.uniqueKey.Scan(s, member, codec.CheckKey)
	case "expiresMs":
		return scanOptional(s, member, &r.seenExpiresMs, &r.expiresMs, "an integer")
	}
	if _, stored := input.Match(name, storedScheduleMembers...); stored {
		return s.Skip()
	}
	// Ignoring a misspelled timezone, for example, would make the schedule fire at other times than were meant.
	return wire.BadField(wire.Clip(name, 64), "is unknown; the members are "+strings.Join(scheduleMembers, ", "))
}

// scanOptional reads a member whose value is null or of the kind that into points to.
func scanOptional[T any](s *codec.Scanner, member string, seen *bool, into **T, kind string) error {
	if err := s.Once(seen, member); err != nil {
		return err
	}
	text, err := s.Raw()
	if err == nil && json.Unmarshal([]byte(text), into) != nil {
		return s.Bad("must be " + kind)
	}
	return err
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
