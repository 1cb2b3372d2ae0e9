package cli

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db/input"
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
		{"namespace", "namespace", "label by which a pop can select queues", optText, ""},
		{"task", "task", "label by which a pop can select queues, like --namespace", optText, ""},
		{"ordered", "ordered", "deliver each partition in order; false: messages are independent jobs, and none waits for another", optBool, "true"},
		{"lease-time", "leaseTime", "how long a popped message stays leased, unless the consumer chooses", optSeconds, "5m"},
		{"retry-limit", "retryLimit", "redeliveries of a failed message before it is dead-lettered", optInt, "3"},
		{"retry-backoff", "retryBackoffMs", "delay after a failed message, doubled with each failure; 0s: none", optMillis, "0s"},
		{"retry-backoff-max", "retryBackoffMaxMs", "upper limit of that delay; 0s: unlimited", optMillis, "1m"},
		{"max-deliveries", "maxDeliveries", "expired leases after which a message is dead-lettered; 0: unlimited", optInt, "0"},
		{"spread-partitions", "spreadPartitions", "partitions over which messages without one are spread; 0: off", optInt, "0"},
		{"numbered-partitions", "numberedPartitions", "fixed partitions, selected by key as in Kafka's Java client; can only grow", optInt, "0"},
		{"feed-queue", "feedQueue", "queue with numbered partitions that receives a copy of every message", optText, ""},
		{"dead-letter-queue", "deadLetterQueue", "keep messages that failed too often; to disable it, set --dlq-after-max-retries=false too", optBool, "true"},
		{"dlq-after-max-retries", "dlqAfterMaxRetries", "the same as --dead-letter-queue; both must be false to disable dead letters", optBool, "true"},
		{"delayed-processing", "delayedProcessing", "minimum age of a message before delivery", optSeconds, "0s"},
		{"window-buffer", "windowBuffer", "collect the messages of a partition until its oldest unread one is this old", optSeconds, "0s"},
		{"min-pop-wait-time", "minPopWaitTime", "how long a waiting pop may wait to fill its batch", optMillis, "0s"},
		{"dedup-window", "dedupWindowSeconds", "how long a transactionId is remembered; 0s turns deduplication off", optSeconds, "1h"},
		{"retention-enabled", "retentionEnabled", "enable --retention, --completed-retention, --retention-bytes and --retention-messages", optBool, "false"},
		{"retention", "retentionSeconds", "delete messages at this age, consumed or not; 0s: never", optSeconds, "0s"},
		{"completed-retention", "completedRetentionSeconds", "delete messages that every group has consumed at this age; 0s: never", optSeconds, "0s"},
		{"max-wait-time", "maxWaitTimeSeconds", "delete all messages at this age, even without --retention-enabled; 0s: never", optSeconds, "0s"},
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
		d, err := input.Duration(text)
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
		n, err := input.Int(text)
		return json.RawMessage(strconv.FormatInt(n, 10)), err
	case optBool:
		b, err := input.Bool(text)
		return json.RawMessage(strconv.FormatBool(b)), err
	}
	if policy, ok := input.Match(text, "delete", "compact", "compact,delete", "delete,compact"); ok && o.option == "cleanupPolicy" {
		text = strings.Replace(policy, "delete,compact", "compact,delete", 1) // the spelling that the queue reports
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

// apiValue is like value, but also accepts a plain number in the API's unit.
func (o optionFlag) apiValue(text string) (json.RawMessage, error) {
	if n, err := input.Int(text); err == nil && o.kind != optText && o.kind != optBool {
		return json.RawMessage(strconv.FormatInt(n, 10)), nil
	}
	return o.value(text)
}

// findOption returns the option with an API name in any spelling that input.Match accepts.
func findOption(name string) (optionFlag, error) {
	var names []string
	for field := range reflect.TypeFor[wire.ConfigureOptions]().Fields() {
		known, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if _, ok := input.Match(name, known); ok {
			return optionFlag{option: known, kind: kindOfOption(known, field.Type.Elem().Kind())}, nil
		}
		names = append(names, known)
	}
	if near := input.Near(name, names...); len(near) > 0 {
		return optionFlag{}, fmt.Errorf("unknown option; did you mean %s?", strings.Join(near, " or "))
	}
	return optionFlag{}, fmt.Errorf("unknown option; expected one of %s", strings.Join(names, ", "))
}

func kindOfOption(name string, goKind reflect.Kind) optionKind {
	for _, o := range optionFlags() {
		if o.option == name {
			return o.kind
		}
	}
	switch {
	case goKind == reflect.String:
		return optText
	case goKind == reflect.Bool:
		return optBool
	case name == "ttl", strings.HasSuffix(name, "Seconds"):
		return optSeconds
	case name == "retryDelay":
		return optMillis
	}
	return optInt
}

// parseSet parses NAME=VALUE. A JSON value that apiValue rejects is left to the server.
func parseSet(text string) (name string, value json.RawMessage, err error) {
	name, literal, found := strings.Cut(text, "=")
	if !found || name == "" {
		return "", nil, fmt.Errorf("--set %q is not NAME=VALUE", text)
	}
	o, err := findOption(name)
	if err == nil {
		if value, err = o.apiValue(literal); err != nil && json.Valid([]byte(literal)) {
			value, err = json.RawMessage(literal), nil
		}
	}
	if err != nil {
		return "", nil, fmt.Errorf("--set %s: %w", name, err)
	}
	return o.option, value, nil
}
