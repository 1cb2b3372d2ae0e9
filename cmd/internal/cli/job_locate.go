package cli

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

// referenceFields returns the queue, partition, id and position of a reference, or nil for any other text.
func referenceFields(text string) []string {
	decoded, err := base64.RawURLEncoding.DecodeString(strings.TrimRight(text, "="))
	if fields := strings.Split(string(decoded), "\x1f"); err == nil && len(fields) == 4 {
		return fields
	}
	return nil
}

// partitionOf returns the queue and the partition of a reference.
func partitionOf(reference string) (names [2]string) {
	copy(names[:], referenceFields(reference))
	return names
}

// locateJob returns the reference of the only job that has an id. It never guesses which job to change.
func locateJob(ctx context.Context, c client.Client, action client.JobAction, id, queue string) (string, error) {
	found, err := searchID(ctx, c, action, id, queue)
	switch {
	case err != nil:
		return "", fmt.Errorf("find the job: %w", err)
	case len(found.References) > 1:
		lines := []string{"several jobs have this id; give one of these references:"}
		for _, reference := range found.References {
			if fields := referenceFields(reference); fields != nil {
				lines = append(lines, fmt.Sprintf("%s (queue %q, partition %q)", reference, fields[0], fields[1]))
			}
		}
		return "", errors.New(strings.Join(lines, "\n"))
	case found.Partial && (len(found.References) == 0 || action != client.JobStatus): // release 7 cannot search on
		return "", errors.New("there are too many partitions to search all; give --queue, --partition and --id")
	case len(found.References) == 0:
		return "", term.NothingToDo("no job has this id or reference; retention may have deleted it")
	}
	return found.References[0], nil
}

// searchID returns one reference for each partition that has an id. It searches to the end, unless it has found several, or
// one whose status is wanted.
func searchID(ctx context.Context, c client.Client, action client.JobAction, id, queue string) (all wire.LocatedJobs, err error) {
	for {
		var page wire.LocatedJobs
		text, err := c.LocateJobs(ctx, id, queue, all.Next)
		if err == nil {
			err = client.Decode(text, &page)
		}
		if err != nil {
			return all, err
		}
		for _, reference := range page.References {
			isKnown := func(other string) bool { return partitionOf(other) == partitionOf(reference) }
			if all.Next == "" || !slices.ContainsFunc(all.References, isKnown) {
				all.References = append(all.References, reference)
			}
		}
		all.Partial, all.Next = page.Partial, page.Next
		if all.Next == "" || len(all.References) > 1 || len(all.References) == 1 && action == client.JobStatus {
			return all, nil
		}
	}
}
