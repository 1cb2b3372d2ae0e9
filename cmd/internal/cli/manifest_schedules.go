package cli

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"go.yaml.in/yaml/v3"

	"regent.local/regent/api/wire"
)

// manifestSchedule is one schedule of a manifest, with its defaults filled in.
type manifestSchedule struct {
	line       int
	definition wire.ScheduleRequest
}

// schedules reads the schedules of a queue by name. The result is not nil, even if there are none.
func (r *manifestReader) schedules(n *yaml.Node) map[string]manifestSchedule {
	schedules := map[string]manifestSchedule{}
	if n.Tag == "!!null" {
		return schedules
	}
	fields, _ := r.fields(n, "schedules")
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		value := fields[name]
		if name == "." || name == ".." {
			r.addError(value.Line, "schedules: %q cannot be a name", name)
		} else if r.queueName(&value, "schedules", name) {
			schedules[name] = manifestSchedule{value.Line, r.schedule(&value, "schedules."+name+".")}
		}
	}
	return schedules
}

func (r *manifestReader) schedule(n *yaml.Node, prefix string) wire.ScheduleRequest {
	d := wire.ScheduleRequest{Timezone: new("UTC"), Partition: new("Default"), CatchUp: new("latest")}
	fields, ok := r.fields(n, "a schedule")
	for _, required := range []string{"cron", "payload"} {
		if _, present := fields[required]; ok && !present {
			r.addError(n.Line, "%s%s: missing", prefix, required)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		value, field := fields[name], prefix+name
		var err error
		switch name {
		case "cron":
			r.text(&value, field, &d.Cron)
		case "timezone":
			r.text(&value, field, d.Timezone)
		case "partition":
			_ = r.text(&value, field, d.Partition) && r.queueName(&value, field, *d.Partition)
		case "catchUp":
			if r.text(&value, field, d.CatchUp) {
				d.CatchUp, err = catchUpPolicy(*d.CatchUp)
			}
		case "paused":
			if value.Decode(&d.Paused) != nil {
				err = fmt.Errorf("want true or false, not %s", kindOf(&value))
			}
		case "headers":
			d.Headers = r.headers(&value, field)
		case "messageKey": // after the headers, because the names are sorted
			if key := new(string); r.text(&value, field, key) {
				d.Headers = wire.WithMessageKey(d.Headers, key)
			}
		case "payload":
			d.Payload, err = appendNodeJSON(nil, &value, 0)
		default:
			err = errors.New("unknown field; expected one of cron, payload, timezone, partition, messageKey, headers, catchUp and paused")
		}
		if err != nil {
			r.addError(value.Line, "%s: %w", field, err)
		}
	}
	return d
}

func (r *manifestReader) headers(n *yaml.Node, field string) map[string]string {
	headers := map[string]string{}
	fields, _ := r.fields(n, field)
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		var text string
		r.text(new(fields[name]), field+"."+name, &text)
		headers[name] = text
	}
	return headers
}
