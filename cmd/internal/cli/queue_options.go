package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"regent.local/regent/api"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

// optionKind is how a typed flag becomes an option's JSON value.
type optionKind int

const (
	optSeconds optionKind = iota
	optMillis
	optInt
	optBool
	optText
	optSize
)

type optionFlag struct {
	flag, option, usage string
	kind                optionKind
	initial             string // the default, in flag syntax
}

// optionFlags returns the options that have their own flag. --set accepts all options.
func optionFlags() []optionFlag {
	return []optionFlag{
		{"namespace", "namespace", "namespace for discovery", optText, ""},
		{"task", "task", "task for discovery", optText, ""},
		{"lease-time", "leaseTime", "how long a popped message stays leased", optSeconds, "5m"},
		{"retry-limit", "retryLimit", "redeliveries of a failed message before it is dead-lettered", optInt, "3"},
		{"dead-letter-queue", "deadLetterQueue", "keep messages that failed too often", optBool, "true"},
		{"dlq-after-max-retries", "dlqAfterMaxRetries", "alias of --dead-letter-queue; both must be false to disable it", optBool, "true"},
		{"delayed-processing", "delayedProcessing", "minimum age of a message before delivery", optSeconds, "0s"},
		{"window-buffer", "windowBuffer", "delay delivery until pushes pause for this long, or the oldest unread message is this old", optSeconds, "0s"},
		{"min-pop-wait-time", "minPopWaitTime", "how long a waiting pop may wait to fill its batch", optMillis, "0s"},
		{"dedup-window", "dedupWindowSeconds", "how long a transactionId is remembered; 0s turns deduplication off", optSeconds, "1h"},
		{"retention-enabled", "retentionEnabled", "delete old messages", optBool, "false"},
		{"retention", "retentionSeconds", "delete messages at this age; 0s: never", optSeconds, "0s"},
		{"completed-retention", "completedRetentionSeconds", "delete messages that every group has consumed at this age; 0s: never", optSeconds, "0s"},
		{"max-wait-time", "maxWaitTimeSeconds", "delete unconsumed messages at this age; 0s: never", optSeconds, "0s"},
		{"dead-letter-retention", "deadLetterRetentionSeconds", "delete dead letters at this age; 0s: never", optSeconds, "0s"},
		{"retention-bytes", "retentionBytes", "maximum uncompressed bytes per partition; 0B: unlimited", optSize, "0B"},
		{"retention-messages", "retentionMessages", "maximum messages per partition; 0: unlimited", optInt, "0"},
		{"cleanup-policy", "cleanupPolicy", "delete, compact or compact,delete", optText, "delete"},
		{"delete-retention", "deleteRetentionSeconds", "how long compaction keeps a tombstone", optSeconds, "1d"},
		{"min-compaction-lag", "minCompactionLagSeconds", "minimum age of a message before compaction", optSeconds, "0s"},
		{"group-idle", "groupIdleSeconds", "idle time after which a group stops blocking completed retention; 0s: never, otherwise at least 5m", optSeconds, "0s"},
		{"encryption-enabled", "encryptionEnabled", "store payloads encrypted", optBool, "false"},
	}
}

// value converts a flag value to JSON.
func (o optionFlag) value(text string) (json.RawMessage, error) {
	if text == "null" {
		return json.RawMessage("null"), nil
	}
	switch o.kind {
	case optSeconds, optMillis:
		d, err := term.ParseDuration(text)
		if err != nil {
			return nil, err
		}
		unit := map[optionKind]time.Duration{optSeconds: time.Second, optMillis: time.Millisecond}[o.kind]
		if d%unit != 0 {
			return nil, fmt.Errorf("%q is not a whole number of %s", text, map[time.Duration]string{time.Second: "seconds", time.Millisecond: "milliseconds"}[unit])
		}
		return json.RawMessage(strconv.FormatInt(int64(d/unit), 10)), nil
	case optSize:
		n, err := term.ParseSize(text)
		return json.RawMessage(strconv.FormatInt(n, 10)), err
	case optInt:
		if _, err := strconv.ParseInt(text, 10, 64); err != nil {
			return nil, fmt.Errorf("%q is not a whole number", text)
		}
		return json.RawMessage(text), nil
	case optBool:
		b, err := strconv.ParseBool(text)
		if err != nil {
			return nil, fmt.Errorf("%q is neither true nor false", text)
		}
		return json.RawMessage(strconv.FormatBool(b)), nil
	}
	return client.JSONText(text), nil
}

// help returns the usage text with the default.
func (o optionFlag) help() string {
	if o.initial == "" {
		return o.usage + " (new queue: none)"
	}
	return o.usage + " (new queue: " + o.initial + ")"
}

func (o optionFlag) typeName() string {
	return map[optionKind]string{optSeconds: "duration", optMillis: "duration", optInt: "int", optBool: "bool", optText: "string", optSize: "size"}[o.kind]
}

// optionValue collects one option; it is a pflag.Value.
type optionValue struct {
	optionFlag
	into map[string]json.RawMessage
}

func (v optionValue) Set(text string) error {
	value, err := v.value(text)
	if err != nil {
		return err
	}
	v.into[v.option] = value
	return nil
}

func (v optionValue) String() string   { return "" }
func (v optionValue) Type() string     { return v.typeName() }
func (v optionValue) IsBoolFlag() bool { return v.kind == optBool }

// isTextOption tells the options that are never numbers, whatever their value looks like.
func isTextOption(name string) bool {
	return slices.Contains([]string{"namespace", "task", "retentionSinkHold", "cleanupPolicy"}, name)
}

// checkOption rejects a name that no option has: the server would ignore it.
func checkOption(name string) error {
	var names []string
	fields := reflect.TypeFor[api.ConfigureOptions]()
	for i := range fields.NumField() {
		known, _, _ := strings.Cut(fields.Field(i).Tag.Get("json"), ",")
		if known == name {
			return nil
		}
		names = append(names, known)
	}
	if near := term.NearWords(name, 3, names); len(near) > 0 {
		return fmt.Errorf("unknown option; did you mean %s?", strings.Join(near, " or "))
	}
	return fmt.Errorf("unknown option; expected one of %s", strings.Join(names, ", "))
}

// parseSet reads name=value, value being JSON or else text.
func parseSet(text string) (name string, value json.RawMessage, err error) {
	name, literal, found := strings.Cut(text, "=")
	if !found || name == "" {
		return "", nil, fmt.Errorf("--set %q is not NAME=VALUE", text)
	}
	if err := checkOption(name); err != nil {
		return "", nil, fmt.Errorf("--set %s: %w", name, err)
	}
	if literal != "null" && isTextOption(name) {
		return name, client.JSONText(literal), nil
	}
	if json.Valid([]byte(literal)) {
		return name, bytes.TrimSpace([]byte(literal)), nil
	}
	return name, client.JSONText(literal), nil
}
