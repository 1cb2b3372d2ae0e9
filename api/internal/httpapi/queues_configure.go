package httpapi

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/input"
)

var (
	// configureMembers are the members of a configure request that are not options.
	configureMembers = []string{"queue", "options", "mode", "dryRun"}
	optionNames      = codec.MemberNames(wire.ConfigureOptions{})
)

// warnOfUnknownOptions adds a warning for each unknown option to the result of a configure call.
func warnOfUnknownOptions(result []byte, unknown []string) ([]byte, error) {
	var document struct {
		Warnings []string `json:"warnings,omitempty"`
	}
	var members map[string]jsontext.Value
	err := errors.Join(jsonv2.Unmarshal(result, &document), jsonv2.Unmarshal(result, &members))
	for _, name := range unknown {
		if len(document.Warnings) < maxWarnings {
			document.Warnings = append(document.Warnings, unknownName("option", name, optionNames))
		}
	}
	if err != nil || document.Warnings == nil {
		return result, err
	}
	if members["warnings"], err = jsonv2.Marshal(document.Warnings); err != nil {
		return nil, err
	}
	return jsonv2.Marshal(members, jsonv2.Deterministic(true))
}

// takeUnknownOptions removes the options that the stored function would refuse as unknown, because Queen MQ ignores them,
// and returns their names. It refuses one that is plainly meant as a known option.
func takeUnknownOptions(args *db.ConfigureQueueParams) (unknown []string, err error) {
	var given map[string]jsontext.Value
	if err := jsonv2.Unmarshal(args.Options, &given); err != nil {
		return nil, err
	}
	delete(given, "replace") // Queen MQ clients send it among the options
	for _, name := range slices.Sorted(maps.Keys(given)) {
		if input.IsLookalike(name, optionNames...) {
			return nil, refuseName(name, unknownName("option", name, optionNames))
		} else if !slices.Contains(optionNames, name) {
			unknown = append(unknown, name)
			delete(given, name)
		}
	}
	args.Options, err = jsonv2.Marshal(given, jsonv2.Deterministic(true))
	return unknown, err
}

// readConfigure parses the body of a configure call. The stored function validates the options and
// the mode.
func readConfigure(body []byte) (args db.ConfigureQueueParams, invalid *wire.Error) {
	var top map[string]jsontext.Value
	if invalid := codec.Unmarshal(body, &top); invalid != nil {
		return args, invalid
	} else if top == nil {
		return args, wire.BadRequest("bad body: it must be an object")
	}
	if invalid = respellMembers(top); invalid != nil {
		return args, invalid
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
	merged := mergeOptions(top)
	for key, value := range merged {
		if !args.DryRun && value.Kind() != 'f' && isMisspelled(key, []string{"dryRun"}) {
			return args, wire.BadField("dryRun", "must be spelled exactly and given at the top level")
		}
		if strings.ContainsRune(key, 0) || value.Kind() == '"' && strings.ContainsRune(text(value), 0) {
			return args, wire.BadField(wire.Clip(strings.ToValidUTF8(strings.ReplaceAll(key, "\x00", "?"), "?"), 100), "holds a NUL character")
		}
	}
	options, err := jsonv2.Marshal(merged, jsonv2.Deterministic(true))
	if err != nil {
		return args, wire.BadField("options", "must be valid JSON")
	}
	args.Options = options
	return args, nil
}

// respellMembers gives the members of a configure request their documented names. Beside the documented spelling, another
// one counts as an option. Without it, the spellings of a member must agree on its value.
func respellMembers(top map[string]jsontext.Value) *wire.Error {
	respelled := map[string]jsontext.Value{}
	for key, value := range top {
		if name, ok := input.Match(key, configureMembers...); ok && top[name] == nil {
			if other := respelled[name]; other != nil && !bytes.Equal(other, value) {
				return wire.BadField(name, "is given twice")
			}
			respelled[name] = value
			delete(top, key)
		}
	}
	maps.Copy(top, respelled)
	return nil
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

// mergeOptions returns the options object merged with top-level options. The object takes precedence.
func mergeOptions(top map[string]jsontext.Value) map[string]jsontext.Value {
	merged := map[string]jsontext.Value{}
	if top["options"].Kind() == '{' {
		// The body was already parsed, so this cannot fail.
		_ = jsonv2.Unmarshal(top["options"], &merged)
	}
	for key, value := range top {
		// Clients send blank top-level labels when they have none to set.
		blank := string(value) == `""` || value.Kind() != '"' && top["options"].Kind() == '{'
		isLabel := key == "namespace" || key == "task"
		if merged[key] == nil && !slices.Contains(configureMembers, key) && !(isLabel && blank) {
			merged[key] = value
		}
	}
	for key, value := range merged {
		// No option is an object or array, so the function needs only the kind to reject one.
		// A number too large for jsonb is replaced by one that fits and that no option accepts.
		switch value.Kind() {
		case '{':
			merged[key] = jsontext.Value("{}")
		case '[':
			merged[key] = jsontext.Value("[]")
		case '0':
			if !fitsNumeric(string(value)) {
				merged[key] = jsontext.Value("1e300")
			}
		}
	}
	return merged
}

// fitsNumeric reports whether a number is safely within the range of PostgreSQL's numeric: 131072
// digits before the point and 16383 after it.
func fitsNumeric(number string) bool {
	digits, power, _ := strings.Cut(strings.ToLower(number), "e")
	exponent, err := strconv.Atoi(cmp.Or(power, "0"))
	return err == nil && len(digits) < 8000 && -8000 < exponent && exponent < 100_000
}
