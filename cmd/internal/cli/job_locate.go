package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

// jobAccess says whether a command changes a job, in which case its id must be known to be unambiguous.
type jobAccess bool

const (
	readsJob   jobAccess = false
	changesJob jobAccess = true
)

// jobSelector names one job, either by the first argument of a command or by its flags.
type jobSelector struct {
	flags                *pflag.FlagSet
	access               jobAccess
	queue, partition, id string
}

func newJobSelector(cmd *cobra.Command, access jobAccess) *jobSelector {
	s := &jobSelector{flags: cmd.Flags(), access: access}
	s.flags.StringVar(&s.queue, "queue", "", "queue of the job, instead of REFERENCE")
	s.flags.StringVar(&s.partition, "partition", "Default", "partition that its push named")
	s.flags.StringVar(&s.id, "id", "", "its transactionId, or the id of a Django task's result")
	return s
}

// split separates the argument that names the job from those that follow. With --id there is no such argument.
func (s *jobSelector) split(args []string) (job string, rest []string) {
	if s.flags.Changed("id") || len(args) == 0 {
		return "", args
	}
	return args[0], args[1:]
}

// reference returns the reference of the job. The argument is an id, a reference or empty.
func (s *jobSelector) reference(ctx context.Context, c client.Client, argument string) (string, error) {
	switch named := s.flags.Changed("queue") || s.flags.Changed("partition") || s.flags.Changed("id"); {
	case argument == "" && s.flags.Changed("queue") && s.id != "":
		return wire.Reference(s.queue, s.partition, s.id, 0), nil
	case wire.ReferenceFields(argument) == nil && (argument == "") != (s.id == "") && !s.flags.Changed("partition"):
		return locateJob(ctx, c, s.access, cmp.Or(argument, s.id), s.queue)
	case argument == "" || named:
		return "", errors.New("give either REFERENCE or ID, or --queue and --id")
	}
	return argument, nil
}

// djangoReference returns the reference that the flags mean if --id is the id of a Django task's result, or else "".
func (s *jobSelector) djangoReference() string {
	if id := wire.DjangoTransactionID(s.queue, s.id); id != "" {
		return wire.Reference(s.queue, s.partition, id, 0)
	}
	return ""
}

// call passes the job's reference to a request that fails for an unknown job.
func (s *jobSelector) call(ctx context.Context, c client.Client, argument string, request func(reference string) error) error {
	reference, err := s.reference(ctx, c, argument)
	if err != nil {
		return err
	}
	err = request(reference)
	if other := s.djangoReference(); client.IsNotFound(err) && other != "" {
		err = request(other)
	}
	if client.IsNotFound(err) {
		return term.WithCode(term.ExitNothing, err)
	}
	return err
}

// partitionOf returns the queue and the partition of a reference.
func partitionOf(reference string) (names [2]string) {
	copy(names[:], wire.ReferenceFields(reference))
	return names
}

// locateJob returns the reference of the only job that has an id. It never guesses which job to change.
func locateJob(ctx context.Context, c client.Client, access jobAccess, id, queue string) (string, error) {
	found, err := searchID(ctx, c, access, id, queue)
	switch {
	case err != nil:
		return "", fmt.Errorf("find the job: %w", err)
	case len(found.References) > 1:
		lines := []string{"several jobs have this id; give one of these references:"}
		for _, reference := range found.References {
			if fields := wire.ReferenceFields(reference); fields != nil {
				lines = append(lines, fmt.Sprintf("%s (queue %q, partition %q)", reference, fields[0], fields[1]))
			}
		}
		return "", errors.New(strings.Join(lines, "\n"))
	case len(found.References) == 0:
		return "", term.NothingToDo("no job has this id or reference; retention may have deleted it")
	}
	return found.References[0], nil
}

// searchID returns one reference for each partition that has an id. It searches to the end, unless it has found several, or
// one that is only read.
func searchID(ctx context.Context, c client.Client, access jobAccess, id, queue string) (all wire.LocatedJobs, err error) {
	for {
		page, err := client.Decoded[wire.LocatedJobs](c.LocateJobs(ctx, id, queue, all.Next))
		if err != nil {
			return all, err
		}
		for _, reference := range page.References {
			isKnown := func(other string) bool { return partitionOf(other) == partitionOf(reference) }
			if all.Next == "" || !slices.ContainsFunc(all.References, isKnown) {
				all.References = append(all.References, reference)
			}
		}
		all.Next = page.Next
		if all.Next == "" || len(all.References) > 1 || len(all.References) == 1 && access == readsJob {
			return all, nil
		}
	}
}
