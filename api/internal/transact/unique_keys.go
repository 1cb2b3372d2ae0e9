package transact

import (
	"bytes"
	"context"
	"encoding/json"
	"encoding/json/jsontext"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/payloadkey"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// maxComparedValues limits the members and elements of a payload that is its own unique key, as in queen._payload_key.
const maxComparedValues = 1_000_000

// checkComparable applies the limits of queen._payload_key to a valid payload whose key the server computes. The payloads
// of a call share excessDigits. remedy is the option that takes the place of such a key.
func checkComparable(field string, payload []byte, excessDigits *int64, remedy string) error {
	decoder := jsontext.NewDecoder(bytes.NewBuffer(payload), jsontext.AllowDuplicateNames(true))
	var commas, numbers, digits int64
	for at := int64(0); commas < maxComparedValues; at = decoder.InputOffset() {
		if bytes.HasPrefix(bytes.TrimLeft(payload[at:], " \t\r\n"), []byte(",")) {
			commas++
		}
		token, err := decoder.ReadToken()
		if err != nil {
			break
		}
		if number := payload[at:decoder.InputOffset()]; token.Kind() == '0' && bytes.ContainsAny(number, "eE") {
			exponent, _ := strconv.ParseInt(string(number[bytes.IndexAny(number, "eE")+1:]), 10, 18) // numeric has no larger ones
			numbers, digits = numbers+1, digits+max(exponent, -exponent)
		}
	}
	const numberOverhead = 8 // in jsonb
	*excessDigits += max(digits-32*(int64(len(payload))+numberOverhead*numbers), 0)
	if commas < maxComparedValues && *excessDigits <= 16<<20 {
		return nil
	}
	refusal := wire.NewError(http.StatusRequestEntityTooLarge, "", field+" has too many values or digits to be compared with others; give a "+remedy)
	refusal.Invalid = field
	return refusal
}

// checkUniqueKey applies the rule of queen._is_bad_key, which cannot see a key that has been hashed.
func checkUniqueKey(field, key string) error {
	if key == "" || len(key) > 1024 || strings.ContainsFunc(key, func(r rune) bool { return r < ' ' || r == 0x7f }) {
		return wire.BadField(field, "must have 1 to 1024 bytes and no control character")
	}
	return nil
}

// payloadRules are the rules of a task that depend on a payload. The database applies them itself, but not to a payload
// that the server has encrypted.
type payloadRules struct {
	isUnique   bool
	parameters *parameters
}

func (c *Committer) payloadRules(ctx context.Context, queue ident.QueueKey) (rules payloadRules, err error) {
	var rows []db.JobRuleRow
	err = c.pool.Read(ctx, func(ctx context.Context, q db.Querier) (err error) {
		rows, err = q.ListJobRules(ctx, queue.Tenant, &queue.Queue)
		return err
	})
	for _, row := range rows {
		switch row.Rule {
		case "unique":
			rules.isUnique = true
		case "parameters":
			_ = json.Unmarshal([]byte(row.Value), &rules.parameters) // the database has validated them
		}
	}
	return rules, err
}

// mayNameArguments reports whether the unique key of a task's own call can depend on the task's parameters.
func mayNameArguments(job wire.NewJob) bool {
	call := taskCall{job.Payload, job.Headers}
	return job.Unique && job.UniqueKey == nil && argumentType(job.Payload) == "object" && !call.has(argumentsHeader) && !call.has(firstArgumentHeader)
}

// withHashedKeys returns a copy of the jobs for an encrypted queue, with their calls and unique keys as they are stored there.
func (c *Committer) withHashedKeys(ctx context.Context, queue ident.QueueKey, jobs []wire.NewJob, applyDefinition bool) (_ []wire.NewJob, err error) {
	var rules payloadRules
	if applyDefinition || slices.ContainsFunc(jobs, mayNameArguments) {
		if rules, err = c.payloadRules(ctx, queue); err != nil {
			return nil, err
		}
	}
	jobs = slices.Clone(jobs)
	var keys []*string
	var excessDigits int64
	for i, job := range jobs {
		field, call := fmt.Sprintf("jobs[%d].payload", i), taskCall{job.Payload, job.Headers}
		function := rules.parameters
		if !applyDefinition && !mayNameArguments(job) {
			function = nil
		}
		if call, err = function.stored(call, !applyDefinition, field); err != nil {
			return nil, err
		}
		jobs[i].Payload, jobs[i].Headers = call.payload, call.headers
		switch {
		case job.UniqueKey != nil:
			if err := checkUniqueKey(fmt.Sprintf("jobs[%d].uniqueKey", i), *job.UniqueKey); err != nil {
				return nil, err
			}
			jobs[i].UniqueKey = new(*job.UniqueKey)
		case job.Unique || rules.isUnique && applyDefinition:
			if err := checkComparable(field, job.Payload, &excessDigits, "uniqueKey"); err != nil {
				return nil, err
			}
			jobs[i].UniqueKey = new(function.key(call))
		default:
			continue
		}
		keys = append(keys, jobs[i].UniqueKey)
	}
	if keys == nil {
		return jobs, nil
	}
	hasher, err := c.keyring.KeyHasher(ctx, queue)
	if err != nil {
		return nil, err
	}
	return jobs, hasher.ForJobs(ctx, keys)
}

// hashScheduleKeys is withHashedKeys for a schedule.
func (c *Committer) hashScheduleKeys(ctx context.Context, args *db.StoreScheduleParams) error {
	var headers wire.Headers
	_ = json.Unmarshal(args.Headers, &headers) // they are valid, or there are none
	key, isUnique := headers[wire.UniqueKeyHeader]
	queue := ident.QueueKey{Tenant: args.TenantID, Queue: args.Queue}
	if args.ApplyDefinition {
		rules, err := c.payloadRules(ctx, queue)
		if err != nil {
			return err
		}
		call, err := rules.parameters.stored(taskCall{args.Payload, headers}, false, "payload")
		if err != nil {
			return err
		}
		if !isUnique && rules.isUnique {
			args.PayloadKey = new(rules.parameters.key(call))
		} else if isUnique && key == payloadkey.Of(string(args.Payload)) {
			key = rules.parameters.key(call)
		}
		if args.Payload, headers = call.payload, call.headers; headers != nil {
			args.Headers, _ = json.Marshal(headers)
		}
	}
	if !isUnique && args.PayloadKey == nil {
		return nil
	}
	hasher, err := c.keyring.KeyHasher(ctx, queue)
	if err != nil {
		return err
	}
	if args.PayloadKey != nil {
		args.PayloadKey = new(hasher.ForSchedule(*args.PayloadKey))
	}
	if isUnique {
		headers[wire.UniqueKeyHeader] = hasher.ForSchedule(key)
		args.Headers, _ = json.Marshal(headers)
		return checkUniqueKey("uniqueKey", key)
	}
	return nil
}
