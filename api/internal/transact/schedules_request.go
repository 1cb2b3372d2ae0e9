package transact

import (
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"regent.local/regent/api/internal/codec"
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
	cron, timezone, partition, catchUp, messageKey codec.OptionalText
	headers                                        codec.OptionalHeaders
	payload                                        string
	paused                                         *bool
	seenPayload, seenPaused                        bool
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
	case len(r.payload) > c.cfg.Timers.MaxPayloadBytes:
		return args, payloadTooLargeToSchedule(c.cfg.Timers.MaxPayloadBytes)
	case !codec.IsJSON("[[[" + r.payload + "]]]"): // the levels around a payload in a pop response
		return args, wire.BadField("payload", "is nested too deeply")
	case r.messageKey.Present && r.messageKey.Text == "":
		return args, wire.BadField("messageKey", "must not be empty")
	}
	args = db.StoreScheduleParams{
		Cron: r.cron.Text, Timezone: r.timezone.Pointer(), Partition: r.partition.Pointer(), CatchUp: r.catchUp.Pointer(),
		Payload: []byte(r.payload), Paused: r.paused,
	}
	if r.headers.Text != nil {
		args.Headers = []byte(*r.headers.Text)
	}
	if r.messageKey.Present {
		var headers wire.Headers
		_ = json.Unmarshal(args.Headers, &headers) // they are valid, or there are none
		args.Headers, err = json.Marshal(wire.WithMessageKey(headers, r.messageKey.Pointer()))
	}
	return args, err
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
		return r.scanPaused(s)
	}
	if _, stored := input.Match(name, storedScheduleMembers...); stored {
		return s.Skip()
	}
	// Ignoring a misspelled timezone, for example, would make the schedule fire at other times than were meant.
	return wire.BadField(wire.Clip(name, 64), "is unknown; the members are "+strings.Join(scheduleMembers, ", "))
}

func (r *scheduleRequest) scanPaused(s *codec.Scanner) error {
	if err := s.Once(&r.seenPaused, "paused"); err != nil {
		return err
	}
	switch text, err := s.Raw(); {
	case err != nil || text == "null":
		return err
	case text == "true" || text == "false":
		r.paused = new(text == "true")
		return nil
	}
	return s.Bad("must be a boolean")
}

func checkCatchUp(policy string) string {
	if slices.Contains([]string{"latest", "all", "none"}, policy) {
		return ""
	}
	return "must be latest, all or none"
}

func payloadTooLargeToSchedule(limit int) error {
	e := wire.NewError(http.StatusRequestEntityTooLarge, "", "payload is larger than "+strconv.Itoa(limit)+" bytes")
	e.Invalid = "payload"
	return e
}
