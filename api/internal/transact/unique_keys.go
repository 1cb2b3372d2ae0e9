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

// isUniqueTask reports whether the payloads of a task are its unique keys. The database applies that rule itself, but cannot
// derive a key from a payload that the server has encrypted.
func (c *Committer) isUniqueTask(ctx context.Context, queue ident.QueueKey) (isUnique bool, err error) {
	err = c.pool.Read(ctx, func(ctx context.Context, q db.Querier) error {
		rules, err := q.ListJobRules(ctx, queue.Tenant, &queue.Queue)
		isUnique = slices.ContainsFunc(rules, func(r db.JobRuleRow) bool { return r.Rule == "unique" })
		return err
	})
	return isUnique, err
}

// withHashedKeys returns a copy of the jobs for an encrypted queue, with their unique keys as they are stored there.
func (c *Committer) withHashedKeys(ctx context.Context, queue ident.QueueKey, jobs []wire.NewJob, applyDefinition bool) (_ []wire.NewJob, err error) {
	var areAllUnique bool
	if applyDefinition {
		if areAllUnique, err = c.isUniqueTask(ctx, queue); err != nil {
			return nil, err
		}
	}
	jobs = slices.Clone(jobs)
	var keys []*string
	var excessDigits int64
	for i, job := range jobs {
		switch {
		case job.UniqueKey != nil:
			if err := checkUniqueKey(fmt.Sprintf("jobs[%d].uniqueKey", i), *job.UniqueKey); err != nil {
				return nil, err
			}
			jobs[i].UniqueKey = new(*job.UniqueKey)
		case job.Unique || areAllUnique:
			if err := checkComparable(fmt.Sprintf("jobs[%d].payload", i), job.Payload, &excessDigits, "uniqueKey"); err != nil {
				return nil, err
			}
			jobs[i].UniqueKey = new(payloadKey(string(job.Payload)))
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
	if !isUnique && args.ApplyDefinition {
		if needsKey, err := c.isUniqueTask(ctx, queue); err != nil {
			return err
		} else if needsKey {
			args.PayloadKey = new(payloadKey(string(args.Payload)))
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
