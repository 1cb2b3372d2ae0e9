package cli

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
)

// noQueueID is the id of a queue that a dry run would create.
const noQueueID = "00000000-0000-0000-0000-000000000000"

// applied is the planned or actual result for one queue of a manifest.
type applied struct {
	Queue     string           `json:"queue"`
	Result    string           `json:"result"` // created, changed or unchanged
	DryRun    bool             `json:"dryRun"`
	Changes   []optionChange   `json:"changes"`
	Schedules []scheduleChange `json:"schedules,omitempty"`
	// What the next sweep would delete under the manifest's options; in a dry run only.
	Retention *wire.RetentionPreview `json:"retention,omitempty"`
	loss      loss
	warnings  []string
	from      manifestQueue
}

type optionChange struct {
	Option string          `json:"option"`
	From   json.RawMessage `json:"from"` // null: its default
	To     json.RawMessage `json:"to"`
}

type applyFlags struct {
	target      target.Flags
	format      term.Format
	file        string
	dryRun, yes bool
}

func newQueueApplyCmd() *cobra.Command {
	var f applyFlags
	cmd := &cobra.Command{
		Use:   "apply -f FILE",
		Short: "Configure queues from a manifest",
		Long: `Apply reads a YAML or JSON manifest and configures each queue in it. Missing
queues are created and omitted options are reset, as with "regent queue
configure --mode replace". Other queues are not changed. Options use the API's
names and units:

    queue: orders
    namespace: shop
    options:
      leaseTime: 30            # seconds, or a duration such as 30s
      retentionEnabled: true
      retentionSeconds: 7d
    ---
    queue: prices
    options: {cleanupPolicy: compact}
    schedules:
      refresh: {cron: "*/5 * * * *", payload: {source: exchange}}

Use several documents or a list for several queues. If a queue has the field
schedules, those that it does not name are deleted, which requires --yes.

The whole manifest is validated, also by the server, before anything changes.
The options of each queue are then updated atomically, and its schedules one by
one. If an update fails, earlier ones remain and the error lists their queues;
run the command again to continue.

--dry-run shows what a change would delete. Without --yes, a terminal is asked
first, and a script is refused.

Exits with code 4 if every queue already matches the manifest.`,
		Example: `  regent queue apply -f queues.yaml --dry-run
  generate-queues | regent queue apply -f -`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return runApply(cmd, &f) },
	}
	f.target.AddFlags(cmd, queryRetryFor)
	f.format.AddFlag(cmd)
	cmd.Flags().VarP((*onceFlag)(&f.file), "file", "f", "the manifest; - is standard input")
	cmd.Flags().BoolVar(&f.dryRun, "dry-run", false, "show what would change and change nothing")
	cmd.Flags().BoolVar(&f.yes, "yes", false, "confirm changes that delete messages, dead letters or schedules")
	if err := cmd.MarkFlagRequired("file"); err != nil {
		panic(err)
	}
	return cmd
}

// onceFlag is a string flag that rejects a second value.
type onceFlag string

func (v *onceFlag) String() string { return string(*v) }
func (v *onceFlag) Type() string   { return "string" }

func (v *onceFlag) Set(text string) error {
	if *v != "" {
		return errors.New("only one file is accepted")
	}
	*v = onceFlag(text)
	return nil
}

func runApply(cmd *cobra.Command, f *applyFlags) error {
	name, text, err := readFile(cmd, f.file)
	if err != nil {
		return err
	}
	queues, err := readManifest(name, text)
	if err != nil {
		return err
	}
	c, err := client.Open(cmd.Context(), cmd, &f.target)
	if err != nil {
		return err
	}
	defer c.Close()
	// The target of a feed must be configured before its source, and has no feed itself.
	slices.SortStableFunc(queues, func(a, b manifestQueue) int { return min(len(a.feedQueue()), 1) - min(len(b.feedQueue()), 1) })
	plan := make([]applied, len(queues))
	for i, q := range queues {
		if plan[i], err = planQueue(cmd, c, q, plan[:i], f.dryRun); err != nil {
			return fmt.Errorf("%s:%d: %w; nothing was changed", name, q.line, err)
		}
		printWarnings(cmd, q.req.Queue, plan[i].warnings)
	}
	return f.apply(cmd, c, name, plan)
}

// readFile returns a file, or standard input for -, and its name for messages.
func readFile(cmd *cobra.Command, file string) (name string, text []byte, err error) {
	if file == "-" {
		text, err = io.ReadAll(cmd.InOrStdin())
		return "standard input", text, err
	}
	if text, err = os.ReadFile(file); err != nil {
		return "", nil, fmt.Errorf("read manifest: %w", err)
	}
	return file, text, nil
}

// configured is the part of configure's response that a plan compares.
type configured struct {
	QueueID   string                     `json:"queueId"`
	Namespace string                     `json:"namespace"`
	Task      string                     `json:"task"`
	Options   map[string]json.RawMessage `json:"options"`
	Retention *wire.RetentionPreview     `json:"retention"`
	Warnings  []string                   `json:"warnings"`
}

// tryQueue runs configure as a dry run. Without options it returns the current configuration.
func tryQueue(cmd *cobra.Command, c client.Client, req client.ConfigureRequest) (configured, error) {
	req.DryRun = true
	text, err := c.Configure(cmd.Context(), req)
	if err != nil {
		return configured{}, err
	}
	var response configured
	if err := client.Decode(text, &response); err != nil {
		return configured{}, fmt.Errorf("configure %q: %w", req.Queue, err)
	}
	if response.Options == nil || response.Retention == nil {
		return configured{}, term.WithCode(term.ExitServer, fmt.Errorf("configure %q: the server does not support dry runs", req.Queue))
	}
	response.Options["namespace"], response.Options["task"] = client.JSONText(response.Namespace), client.JSONText(response.Task)
	return response, nil
}

// feedQueue returns the option of that name, or an empty string.
func (q manifestQueue) feedQueue() (name string) {
	_ = json.Unmarshal(q.req.Options["feedQueue"], &name) // the server reports a value of another type
	return name
}

// tryAfter calls tryQueue for a queue that will be configured after the earlier ones. If one of those changes in a way
// that decides whether it can be this queue's feedQueue, the server cannot validate that option yet.
func tryAfter(cmd *cobra.Command, c client.Client, q manifestQueue, earlier []applied) (configured, error) {
	if !slices.ContainsFunc(earlier, func(a applied) bool {
		return a.Queue == q.feedQueue() && slices.ContainsFunc(a.Changes, func(change optionChange) bool {
			return change.Option == "numberedPartitions" || change.Option == "encryptionEnabled" || change.Option == "cleanupPolicy"
		})
	}) {
		return tryQueue(cmd, c, q.req)
	}
	req := q.req
	req.Options = maps.Clone(req.Options)
	delete(req.Options, "feedQueue")
	after, err := tryQueue(cmd, c, req)
	if err == nil {
		after.Options["feedQueue"] = client.JSONText(q.feedQueue())
	}
	return after, err
}

// planQueue compares the requested configuration with the current one. It reads the current one
// last, so that messages expiring between the two calls are not attributed to the change.
func planQueue(cmd *cobra.Command, c client.Client, q manifestQueue, earlier []applied, dryRun bool) (applied, error) {
	after, err := tryAfter(cmd, c, q, earlier)
	if err != nil {
		return applied{}, err
	}
	before, err := tryQueue(cmd, c, client.ConfigureRequest{Queue: q.req.Queue, Mode: "merge", Options: map[string]json.RawMessage{}})
	if err != nil {
		return applied{}, err
	}
	a := applied{Queue: q.req.Queue, Result: "unchanged", DryRun: dryRun, Changes: changes(before.Options, after.Options), from: q,
		warnings: after.Warnings,
		loss:     lossBetween(*before.Retention, *after.Retention)}
	if dryRun {
		a.Retention = after.Retention
	}
	switch {
	case before.QueueID == noQueueID:
		a.Result = "created"
	case len(a.Changes) > 0:
		a.Result = "changed"
	}
	err = a.planSchedules(cmd, c, string(after.Options["encryptionEnabled"]) == "true")
	return a, err
}

func changes(before, after map[string]json.RawMessage) []optionChange {
	names := map[string]bool{}
	for name := range before {
		names[name] = true
	}
	for name := range after {
		names[name] = true
	}
	found := []optionChange{}
	for _, name := range slices.Sorted(maps.Keys(names)) {
		if !bytes.Equal(before[name], after[name]) {
			found = append(found, optionChange{name, orNull(before[name]), orNull(after[name])})
		}
	}
	return found
}

func orNull(value json.RawMessage) json.RawMessage {
	if value == nil {
		return json.RawMessage("null")
	}
	return value
}

// apply does what was planned, or shows it.
func (f *applyFlags) apply(cmd *cobra.Command, c client.Client, name string, plan []applied) error {
	var work []int // indexes into plan
	for i, a := range plan {
		if a.Result != "unchanged" {
			work = append(work, i)
		}
	}
	if !f.dryRun && !f.yes {
		if err := confirmDeletions(cmd, plan); err != nil {
			return err
		}
	}
	if !f.dryRun {
		for n, i := range work {
			_, err := c.Configure(cmd.Context(), plan[i].from.req)
			if err == nil {
				err = plan[i].applySchedules(cmd, c)
			}
			if err != nil {
				return fmt.Errorf("%s:%d: %w%s", name, plan[i].from.line, err, partialApplyNote(plan, work, n))
			}
		}
	}
	if err := f.show(cmd, plan); err != nil {
		return err
	}
	if len(work) == 0 {
		return term.NothingToDo("nothing to do: %s up to date with %s", map[bool]string{true: "the queue is", false: "all queues are"}[len(plan) == 1], name)
	}
	return nil
}

// partialApplyNote lists the queues changed and skipped when change n failed.
func partialApplyNote(plan []applied, work []int, n int) string {
	names := func(part []int) string {
		quoted := make([]string, len(part))
		for k, i := range part {
			quoted[k] = fmt.Sprintf("%q", plan[i].Queue)
		}
		if len(quoted) == 0 {
			return "none"
		}
		return strings.Join(quoted, ", ")
	}
	return fmt.Sprintf("; changed before that: %s; not tried: %s; run the command again to continue", names(work[:n]), names(work[n+1:]))
}

func (f *applyFlags) show(cmd *cobra.Command, plan []applied) error {
	return f.format.PrintList(cmd, plan, term.Items(plan), func() term.Table { return appliedTable(plan) })
}

func appliedTable(plan []applied) term.Table {
	t := term.Table{Header: []string{"QUEUE", "RESULT", "OPTION", "FROM", "TO"}}
	var sweep [][]string
	for _, a := range plan {
		result := a.Result
		if a.DryRun && result != "unchanged" {
			result = "would be " + result
		}
		first := []string{a.Queue, result}
		for _, c := range a.Changes {
			t.Rows = append(t.Rows, append(first, c.Option, string(c.From), string(c.To)))
			first = []string{"", ""}
		}
		for _, c := range a.Schedules {
			t.Rows = append(t.Rows, append(first, "schedule "+c.Name, cmp.Or(c.From, "-"), cmp.Or(c.To, "-")))
			first = []string{"", ""}
		}
		if len(a.Changes)+len(a.Schedules) == 0 {
			t.Rows = append(t.Rows, append(first, "", "", ""))
		}
		if a.Retention != nil {
			sweep = append(sweep, term.Lines(previewLines(*a.Retention)...).Rows...)
		}
	}
	if len(sweep) > 0 {
		t.Rows = append(append(t.Rows, []string{""}), sweep...)
	}
	return t
}
