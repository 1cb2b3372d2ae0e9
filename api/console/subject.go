package console

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"

	"github.com/google/uuid"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// subject returns the traits of what an action changes. A dialog carries their digests, and its submission is refused if
// one differs. What changes in normal operation, such as a count or a group's position, is no trait, but may be an effect.
type subject func(*request) ([]trait, error)

// trait is a property of a subject. It is compared only if the subject has it both for the dialog and for the submission.
type trait struct {
	id     string
	value  any
	change string // a clause that says what has happened if the value differs
}

// traitsField is the field of a form that has the digests.
const traitsField = "dialog.traits"

func (t trait) digest() string {
	encoded, _ := json.Marshal(t.value) // it was decoded from JSON
	return fmt.Sprintf("%.8x", sha256.Sum256(encoded))
}

// traits returns those of the queue in the URL, which every action has, and those of the action's subject.
func (a action) traits(r *request) (traits []trait, err error) {
	if r.queue() != "" {
		if traits, err = queueIdentity(r, r.queue()); err != nil {
			return nil, err
		}
	}
	if a.subject == nil || r.hasChanged(traits) != nil { // a deleted queue explains why its contents are gone
		return traits, nil
	}
	own, err := a.subject(r)
	return append(traits, own...), err
}

func encodeTraits(traits []trait) string {
	digests := url.Values{}
	for _, t := range traits {
		digests.Set(t.id, t.digest())
	}
	return digests.Encode()
}

// hasChanged returns the first trait that differs from the submitted form, or nil.
func (r *request) hasChanged(traits []trait) *trait {
	seen, _ := url.ParseQuery(r.PostForm.Get(traitsField)) // what is damaged cannot be compared
	for _, t := range traits {
		if seen.Has(t.id) && seen.Get(t.id) != t.digest() {
			return &t
		}
	}
	return nil
}

// checkSubject returns an error that says what has changed since the dialog was shown.
func (a action) checkSubject(r *request) error {
	traits, err := a.traits(r)
	if statusOf(err) == http.StatusNotFound {
		return conflict("Nothing was changed. " + r.sentence(err))
	}
	if t := r.hasChanged(traits); t != nil {
		return conflict("Nothing was changed, because " + t.change + " after this dialog was shown. Reload the page to see the current state.")
	}
	return err
}

// isSubmitted reports whether the traits are read for a submission, and not for its dialog.
func (r *request) isSubmitted() bool { return r.Method == http.MethodPost }

// queueIdentity tells a queue from others with its name. Timers and schedules can precede their queue, whose creation is
// therefore no change.
func queueIdentity(r *request, name string) ([]trait, error) {
	q, err := queueStats(r, name)
	id, what := "queue "+name, ui.DisplayName(name) // it may have been a task
	switch {
	case statusOf(err) != http.StatusNotFound:
		return []trait{{id, q.CreatedAt, what + " was deleted and created again"}}, err
	case r.isSubmitted():
		return []trait{{id, nil, what + " was deleted"}}, nil
	}
	return nil, nil
}

// queueSubject is the subject of the actions that need the queue, and that could otherwise create it.
func queueSubject(r *request) ([]trait, error) {
	_, err := r.findOwnQueue()
	if err != nil || r.queue() == "" { // a path cannot name the unnamed queue
		return nil, err
	}
	task, err := queueTask(r, r.queue())
	return []trait{{"kind", task != nil, "the queue became a task, or ceased to be one,"}}, err
}

func queuePauseSubject(r *request) ([]trait, error) {
	q, err := r.findOwnQueue()
	return []trait{{"pause", q.PausedAt, "the " + r.kind() + " was paused or resumed"}}, err
}

// optionsSubject has all options, because the effect of one depends on others.
func optionsSubject(r *request) ([]trait, error) {
	options, err := queueOptions(r)
	var traits []trait
	for _, o := range options {
		traits = append(traits, trait{o.Name, o.Value, o.Name + " was set to " + ui.DisplayName(formatOption(o, o.Value))})
	}
	return traits, err
}

// groupSubject does not need the group to exist, because it can have controls before its first pop.
func groupSubject(r *request) ([]trait, error) {
	if _, err := r.findOwnQueue(); err != nil {
		return nil, err
	}
	var deletedAt string
	err := r.inDatabase(func(ctx context.Context, q db.Querier, tenant uuid.UUID) (err error) {
		deletedAt, err = q.GetGroupDeletion(ctx, db.GetGroupDeletionParams{Queue: r.queue(), ConsumerGroup: r.group(), TenantID: tenant})
		return err
	})
	if err != nil {
		return nil, databaseError(err)
	}
	if deletedAt == "" && r.isSubmitted() { // the record of an earlier deletion may have expired
		return nil, nil
	}
	return []trait{{"group", deletedAt, "group " + groupName(r.group()) + " was deleted"}}, nil
}

func controlsSubject(r *request) ([]trait, error) {
	traits, err := groupSubject(r)
	if err != nil {
		return nil, err
	}
	c, err := get[wire.GroupControls](r, controlsRoute(r), nil)
	return append(traits,
		trait{"pause", []any{c.Paused, c.PausedAt}, groupTitle(r) + " was paused or resumed"},
		trait{"limits", []any{c.MaxConcurrency, c.RateLimit, c.PartitionConcurrency, c.PartitionRate}, "the limits were changed"}), err
}

func timerSubject(r *request) ([]trait, error) {
	t, err := findTimer(r)
	return []trait{
		{"due", t.DeliverAt, "the timer was moved to " + t.DeliverAt},
		{"message", t.MessageID, "the timer was replaced"},
	}, err
}

func scheduleSubject(r *request) ([]trait, error) {
	s, err := findSchedule(r)
	return []trait{
		{"schedule", s.CreatedAt, "the schedule was deleted and created again"},
		{"pause", s.Paused, "the schedule was paused or resumed"},
		{"definition", s.UpdatedAt, "the schedule was changed"},
	}, err
}

func streamSubject(r *request) ([]trait, error) {
	q, err := findStream(r)
	return []trait{
		{"query", q.QueryID, "the stream query was deleted and registered again"},
		{"version", q.ConfigHash, "another version of the stream query was registered"},
	}, err
}

func trafficSubject(r *request) ([]trait, error) {
	status, err := get[wire.MaintenanceStatus](r, "system/maintenance", nil)
	if r.query.Get("traffic") == "pops" {
		return []trait{{"pause", status.PopMaintenanceMode, "pops were paused or resumed"}}, err
	}
	return []trait{{"pause", status.MaintenanceMode, "pushes were paused or resumed"}}, err
}

// jobTraits do not change while a job goes from waiting to running, which its dialogs allow for. id tells the jobs of a selection apart.
func jobTraits(id string, j wire.Job) []trait {
	what := "job " + ui.DisplayName(wire.Clip(j.TransactionID, excerptBytes))
	if j.State == "scheduled" {
		return []trait{{"due " + id, j.RunAt, what + " was moved to another time"}}
	}
	if j.Offset == nil && j.DeadLetterID == nil {
		return nil
	}
	return []trait{{"place " + id, []any{j.PartitionID, j.Offset}, what + " was redriven or enqueued again"}}
}

// jobSubjectWith returns the subject of an action on the job in the URL. own adds the traits that only this action needs.
func jobSubjectWith(own ...func(wire.Job) trait) subject {
	return func(r *request) ([]trait, error) {
		j, err := findJob(r)
		if err != nil {
			return nil, err
		}
		traits, err := queueIdentity(r, j.Queue)
		if j.State == "unknown" && err == nil {
			return traits, notFound(jobGone)
		}
		traits = append(traits, jobTraits("", j)...)
		for _, read := range own {
			traits = append(traits, read(j))
		}
		return traits, err
	}
}

func attemptTrait(j wire.Job) trait {
	return trait{"attempts", j.Attempts, "the job began another attempt"}
}

func waitTrait(j wire.Job) trait {
	wait := orZero(orZero(j.Details).Awaiting)
	return trait{"wait", []string{wait.Kind, wait.Name}, "the job's wait ended"}
}

// subject has traits only for selected jobs. A filter is fixed by the time of its dialog.
func (v jobVerb) subject(r *request) (traits []trait, err error) {
	if !r.isSelection() {
		return nil, nil
	}
	jobs, err := v.selectedJobs(r)
	for _, j := range jobs {
		traits = append(traits, jobTraits(selectionValue(j), j)...)
	}
	return traits, err
}
