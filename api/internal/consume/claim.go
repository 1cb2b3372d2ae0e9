package consume

import (
	"context"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/waiting"
	"regent.local/regent/db"
)

const (
	// maxAutopilot limits the partitions that autopilot gives one pop, and those of a conflating pop.
	maxAutopilot = 64
	// spareCandidates is how many more partitions than it needs a pop offers if it cannot wait for
	// another attempt, since some may turn out to be leased or drained.
	spareCandidates = 8
)

// claim leases messages from any partitions of a queue. full reports that there may be more.
//
// What this server remembers can be a few milliseconds old. A waiting pop is woken for the rest. Any other catches up
// with the database before it comes back short, and so sees everything committed before it began.
func (c *Consumer) claim(r *PopRequest) (result PopResult, full bool, err error) {
	ctx := context.Background() // the pop's own timeout applies only while it is in line
	upToDate := r.repeated || !r.immediate() && c.waiting.IsFollowing()
	for {
		group, err := c.waiting.Subscribe(ctx, db.SubscribeParams{
			Queue: r.Queue.Queue, ConsumerGroup: r.Group, SubscriptionMode: r.SubscriptionMode, Conflation: r.Conflation,
			SubscriptionFrom: codec.NilIfEmpty(r.SubscriptionFrom), WaitedMs: r.waitedMs(), TenantID: r.Queue.Tenant,
		})
		if group == nil {
			return PopResult{conflation: r.Conflation}, false, err
		}
		result = PopResult{conflation: group.Conflation, conflict: group.Conflation != r.Conflation}
		if group.MinPopWaitTime > 0 && r.mayWaitForBatch() {
			result.waitForBatch = true
			return result, false, nil
		}
		args, wanted := claimArguments(r, group)
		if r.Autopilot && !group.Conflation {
			result.partitions = args.MaxPartitions
		}
		// A waiting pop can take what there is, and get the rest later.
		enough := 1
		if r.immediate() {
			enough, wanted = wanted, wanted+spareCandidates
		}
		n, listed := group.Ready(enough)
		upToDate = upToDate || group.Fresh
		if upToDate || !listed || n >= enough {
			rows, err := group.Claim(ctx, args, wanted, r.immediate())
			if err != nil || len(rows) > 0 || upToDate {
				result.Rows = waiting.SplitLeases(rows)
				return result, waiting.IsFull(args, rows), err
			}
		}
		valid, err := group.CatchUp(ctx)
		if _, nowListed := group.Ready(0); err != nil || valid && !listed && !nowListed {
			return result, false, err // the search was already up to date
		}
		upToDate = true
	}
}

// claimArguments returns the arguments of a claim, and how many partitions it can use.
func claimArguments(r *PopRequest, group *waiting.Subscription) (args db.ClaimParams, wanted int) {
	args = db.ClaimParams{
		Queue: r.Queue.Queue, ConsumerGroup: r.Group, Batch: r.Batch, MaxPartitions: r.Partitions, LeaseMode: waiting.SharedLease,
		LeaseSeconds: r.leaseSeconds(), MayWait: r.mayWaitForBatch(), TenantID: r.Queue.Tenant,
		Workers: r.workers, IsolateCrashes: r.IsolateCrashes, UnorderedBatch: r.UnorderedBatch, RefuseJobs: r.RefuseJobs,
	}
	if r.workers == nil {
		args.Workers = []string{r.Worker}
	}
	switch {
	case r.Leases > 0:
		args.MaxPartitions, args.LeaseMode = r.Leases, waiting.SeparateLeases
		if r.LeaseAhead {
			args.LeaseMode = waiting.LeasesAhead
		}
		return args, int(r.Leases)
	case r.Partitions != DefaultPartitions:
	case group.Conflation:
		args.MaxPartitions = min(r.Batch, maxAutopilot)
	case r.Autopilot:
		args.MaxPartitions = autopilotPartitions(group)
	default:
		args.MaxPartitions = 1
	}
	if r.AutoAck {
		args.LeaseMode = waiting.NoLease
	}
	if args.MaxPartitions == 0 {
		return args, int(r.Batch)
	}
	return args, int(min(args.MaxPartitions, r.Batch))
}

// autopilotPartitions divides the ready partitions among the pops that wait for them.
func autopilotPartitions(group *waiting.Subscription) int32 {
	pops := group.Waiters()
	n, listed := group.Ready(maxAutopilot * pops)
	if !listed || pops <= 1 {
		return maxAutopilot
	}
	return int32(max((n+pops-1)/pops, 1))
}
