package ingest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"regexp"
	"strings"
	"time"

	"regent.local/regent/api/export"
	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/records"
)

// errOmitted is the result for a line of an export that is not to be pushed.
var errOmitted = errors.New("the record is omitted")

const (
	// onlyGroupHeader names the group to which a stored message has been redriven.
	onlyGroupHeader = "regent-only-group"
	// forGroupHeader restores that restriction. The message must be alone in its push.
	forGroupHeader = "regent-for-group"
)

const partialAdvice = "; export it again, or load what it has with --partial"

// exportReader recognizes the lines of an export, and checks that they can be loaded into one queue.
type exportReader struct {
	fromQueue   string // only its records are loaded, unless it is empty
	partial     bool   // lines may be missing
	runsDelayed bool   // jobs that are scheduled for later may be pushed
	sequence    export.Sequence
	found       bool   // a line of an export has been read
	queue       string // of the records that have been accepted
	accepted    bool
	// requireEncryption fails unless the queue of the push is encrypted.
	requireEncryption func() (encryptedTarget, error)
	target            encryptedTarget // its result, once an encrypted record has been read
	replacesKeys      func() (bool, error)
}

// read returns the line of an export, or nil for any other record. Its errors are errOmitted or a *records.Error.
func (e *exportReader) read(rec records.Record) (*export.Line, error) {
	if !bytes.Contains(rec.Data, []byte(`"regentExport"`)) {
		return nil, nil
	}
	var line export.Line
	switch err := json.Unmarshal(rec.Data, &line); {
	case err != nil && bytes.HasPrefix(rec.Data, []byte(export.Prefix)):
		e.found = true
		cause := err.Error()
		if !json.Valid(rec.Data) {
			cause = whyInvalid(rec.Data)
		}
		return nil, &records.Error{Line: rec.Line, Reason: "the export is damaged or cut off in this line: " + cause, Fatal: !e.partial}
	case line.Mark.Line == 0:
		return nil, nil
	case err != nil:
		return nil, &records.Error{Line: rec.Line, Reason: "not a record of an export: " + err.Error()}
	}
	e.found = true
	err := e.admit(line)
	if err != nil && !errors.Is(err, errOmitted) {
		err = &records.Error{Line: rec.Line, Reason: err.Error(), Fatal: true}
	}
	return &line, err
}

func (e *exportReader) admit(line export.Line) error {
	if err := e.sequence.Add(line.Mark); err != nil && !e.partial {
		return fmt.Errorf("%w%s", err, partialAdvice)
	}
	switch {
	case line.Mark.Error != "", e.fromQueue != "" && line.Queue != e.fromQueue:
		return errOmitted
	case e.accepted && line.Queue != e.queue:
		return fmt.Errorf("the export has records of the queues %q and %q; choose one with --from-queue", e.queue, line.Queue)
	case line.State == "scheduled" && line.RunAt != nil && line.RunAt.After(time.Now()) && !e.runsDelayed:
		return fmt.Errorf("job %.100q is scheduled for %s, but a push has no delay; use --yes to run such jobs at once",
			line.TransactionID, line.RunAt.Format(time.RFC3339))
	case line.IsEncrypted:
		var err error
		if e.target, err = e.requireEncryption(); err != nil {
			return fmt.Errorf("the record is from an encrypted queue: %w", err)
		}
	}
	e.queue, e.accepted = line.Queue, true
	return nil
}

// end checks that the input may end here.
func (e *exportReader) end() error {
	if err := e.sequence.End(); err != nil && !e.partial {
		return fmt.Errorf("%w%s", err, partialAdvice)
	}
	if e.fromQueue != "" && !e.accepted {
		return fmt.Errorf("--from-queue: the input has no exported record of queue %q", e.fromQueue)
	}
	return nil
}

// requireEncryption keeps what was encrypted from being stored as plaintext, also in a queue that the push would create.
func (r *pushRun) requireEncryption() (target encryptedTarget, err error) {
	var q struct {
		Kind    string
		Options struct{ EncryptionEnabled bool }
	}
	text, err := r.client.Queue(r.cmd.Context(), r.queue, client.OnePartition)
	if err == nil {
		err = client.Decode(text, &q)
	}
	if errors.Is(err, client.ErrNoQueue) || err == nil && !q.Options.EncryptionEnabled {
		return target, fmt.Errorf("queue %q must be encrypted too; use regent queue configure with --set encryptionEnabled=true", r.queue)
	}
	if target.isTask = q.Kind == "task"; target.isTask {
		target.rules, err = rulesInForce(r.cmd.Context(), r.client, r.queue)
	}
	return target, err
}

// checkExport reads a file that is an export to its end, so that nothing is sent if it cannot be loaded whole. Standard
// input can be checked only while it is pushed.
func (r *pushRun) checkExport(o records.Options) error {
	if r.file == nil {
		return nil
	}
	e := r.push.maker.export
	in, err := records.NewReader(io.NewSectionReader(r.file, 0, math.MaxInt64), o)
	for err == nil {
		var rec records.Record
		if rec, err = in.Next(); err == nil {
			_, err = e.read(rec)
		}
		if !e.found && (err != nil || len(rec.Data) > 0) {
			break
		}
		if bad, ok := errors.AsType[*records.Error](err); ok && !bad.Fatal || errors.Is(err, errOmitted) {
			err = nil
		}
		err = cmp.Or(err, r.cmd.Context().Err())
	}
	if !e.found {
		return nil // the push itself reports any error
	}
	if errors.Is(err, io.EOF) {
		err = e.end()
	}
	if err != nil {
		return fmt.Errorf("%s: %w; nothing was sent", r.name, err)
	}
	e.partial = true // a push that is resumed does not see the first lines again
	r.push.maker.export = e
	return nil
}

// spreadPartition matches the partitions that a queue chooses itself. Named in a push to a task, one would become a key.
var spreadPartition = regexp.MustCompile(`^Default(-high|-low)?-[0-9]{1,4}$`)

// restore gives a message the parts that the line of an export has, except for those that a flag sets.
func (m *itemMaker) restore(line export.Line, it *client.PushItem) error {
	it.TransactionID, it.Key, it.Payload = line.TransactionID, line.Key, line.ExactPayload()
	if !m.hasPartition && (line.IsNumbered || !spreadPartition.MatchString(line.Partition)) {
		it.Partition = line.Partition
	}
	it.Headers = m.withOwnHeaders(line.Headers)
	if group := line.Headers[onlyGroupHeader]; group != "" && strings.HasPrefix(line.TransactionID, "dlq:") {
		switch {
		case line.State != "": // other groups list the same event under its first id
			it.TransactionID = cmp.Or(line.Headers["regent-original-transaction-id"], it.TransactionID)
		case line.DeadLetterID == "":
			it.Headers[forGroupHeader] = group
		}
	}
	switch {
	case it.Payload == nil:
		return errors.New("its payload was already lost when it was exported")
	case !json.Valid(it.Payload):
		return errors.New("its payload is " + whyInvalid(append(it.Payload, ' ')))
	case line.Payload != nil && line.Data != nil && !bytes.Equal(compact(it.Payload), compact(line.Data)):
		return errors.New("its members data and payload differ; remove the one that is outdated")
	}
	return cmp.Or(checkPartition(it.Partition), checkID(it.TransactionID), client.CheckHeaders(it.Headers))
}

// compact removes the white space of valid JSON.
func compact(text []byte) []byte {
	var out bytes.Buffer
	_ = json.Compact(&out, text)
	return out.Bytes()
}

// withOwnHeaders returns the headers of a record, overridden by those of every message.
func (m *itemMaker) withOwnHeaders(ofRecord wire.Headers) wire.Headers {
	headers := wire.Headers{}
	maps.Copy(headers, ofRecord)
	delete(headers, onlyGroupHeader) // it would describe the new message wrongly
	maps.Copy(headers, m.headers)
	return headers
}
