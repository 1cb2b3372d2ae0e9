package httpapi

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	jsonv2 "github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// readConfigure parses the body of a configure call. The stored function validates the options and
// the mode.
func readConfigure(body []byte) (args db.ConfigureQueueParams, invalid *wire.Error) {
	var top map[string]jsontext.Value
	if err := jsonv2.Unmarshal(body, &top); err != nil || top == nil {
		return args, wire.BadRequest("bad body: " + reasonOf(err))
	}
	if top["queue"].Kind() != '"' {
		return args, wire.BadField("queue", "is required")
	}
	args.Queue = text(top["queue"])
	if invalid = checkName("queue", args.Queue); invalid != nil {
		return args, invalid
	}
	if args.Mode, invalid = readMode(top["mode"]); invalid != nil {
		return args, invalid
	}
	if raw := top["dryRun"]; raw.Kind() == 't' {
		args.DryRun = true
	} else if raw.Kind() != 0 && raw.Kind() != 'n' && raw.Kind() != 'f' {
		e := wire.BadRequest("dryRun must be true or false")
		e.Invalid = "dryRun"
		return args, e
	}
	bag := optionBag(top)
	for key, value := range bag {
		if strings.ContainsRune(key, 0) || value.Kind() == '"' && strings.ContainsRune(text(value), 0) {
			return args, wire.BadField(wire.Clip(strings.ToValidUTF8(strings.ReplaceAll(key, "\x00", "?"), "?"), 100), "holds a NUL character")
		}
	}
	options, err := jsonv2.Marshal(bag, jsonv2.Deterministic(true))
	if err != nil {
		return args, wire.BadRequest("bad body: " + reasonOf(err))
	}
	args.Options = options
	return args, nil
}

func readMode(raw jsontext.Value) (*string, *wire.Error) {
	switch raw.Kind() {
	case 0, 'n':
		return nil, nil
	case '"':
		if mode := text(raw); !strings.ContainsRune(mode, 0) {
			return &mode, nil
		}
	}
	e := wire.BadRequest(fmt.Sprintf("mode must be \"merge\" or \"replace\", got %s", wire.Clip(string(raw), 64)))
	e.Invalid = "mode"
	return nil, e
}

// optionBag returns the options object, with the top-level namespace and task added. Without one,
// it returns the top-level members that are options.
func optionBag(top map[string]jsontext.Value) map[string]jsontext.Value {
	bag := map[string]jsontext.Value{}
	if top["options"].Kind() == '{' {
		// The body was already parsed, so this cannot fail.
		_ = jsonv2.Unmarshal(top["options"], &bag)
	} else {
		for key, value := range top {
			if key != "queue" && key != "options" && key != "mode" && key != "dryRun" {
				bag[key] = value
			}
		}
	}
	for _, label := range []string{"namespace", "task"} {
		if _, there := bag[label]; !there && top[label].Kind() == '"' && text(top[label]) != "" {
			bag[label] = top[label]
		}
	}
	for key, value := range bag {
		// No option is an object or array, so the function needs only the kind to reject one.
		// A number too large for jsonb is replaced by one that fits and that no option accepts.
		switch value.Kind() {
		case '{':
			bag[key] = jsontext.Value("{}")
		case '[':
			bag[key] = jsontext.Value("[]")
		case '0':
			if !fitsNumeric(string(value)) {
				bag[key] = jsontext.Value("1e300")
			}
		}
	}
	return bag
}

// fitsNumeric reports whether a number is safely within the range of PostgreSQL's numeric: 131072
// digits before the point and 16383 after it.
func fitsNumeric(number string) bool {
	digits, power, _ := strings.Cut(strings.ToLower(number), "e")
	exponent, err := strconv.Atoi(cmp.Or(power, "0"))
	return err == nil && len(digits) < 8000 && -8000 < exponent && exponent < 100_000
}
