package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kgo"

	"regent.local/regent/cmd/benchkit"
)

const (
	groupMembers, groupPartitions = 20, 63 // a further member gets three
	// recordInterval is how often each partition gets a record, and so the shortest pause that can be measured.
	recordInterval = 50 * time.Millisecond
	// groupRest exceeds the intervals of heartbeats and automatic commits.
	groupRest = 8 * time.Second
)

var groupProtocols = []struct {
	name    string
	options []kgo.Opt
}{
	{"classic, eager", []kgo.Opt{kgo.Balancers(kgo.StickyBalancer())}},
	{"classic, cooperative", nil},
	{"consumer", []kgo.Opt{kgo.ServerSideBalancer()}},
}

// rebalanceRun is a group of franz-go consumers with their default settings.
type rebalanceRun struct {
	target   *kafkaTarget
	proxy    *countingProxy
	joins    int
	idleTime time.Duration

	mu         sync.Mutex
	partitions [groupPartitions]partitionReads
}

// partitionReads describes the deliveries of a partition's records, without repeated ones.
type partitionReads struct {
	reader  *kgo.Client
	next    int64
	at      time.Time
	longest time.Duration // between two deliveries
	moved   bool
}

func newRebalanceCmd() *cobra.Command {
	r := &rebalanceRun{target: &kafkaTarget{system: current}}
	cmd := &cobra.Command{
		Use: "rebalance", Short: "Measure how long a Kafka group pauses when a member joins, and what it costs when idle", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if r.joins < 1 || r.idleTime <= 0 {
				return errors.New("--joins and --idle must be positive")
			}
			return r.run(cmd)
		},
	}
	cmd.Flags().StringVar(&r.target.tree, "tree", ".", "built source tree of the Regent version to measure")
	cmd.Flags().IntVar(&r.joins, "joins", 5, "how often a member joins; the medians are printed")
	cmd.Flags().DurationVar(&r.idleTime, "idle", 30*time.Second, "how long Regent's statements are counted")
	return cmd
}

func (r *rebalanceRun) run(cmd *cobra.Command) error {
	ctx, t := cmd.Context(), r.target
	dsn, stop, err := benchkit.StartServer(ctx, quiet())
	if err != nil {
		return err
	}
	defer func() { _ = stop() }()
	if r.proxy, err = startCountingProxy(dsn); err != nil {
		return err
	}
	defer r.proxy.Close()
	t.dsn = r.proxy.dsn
	if err := t.startRegent(ctx); err != nil {
		return err
	}
	defer t.Close()
	out := cmd.OutOrStdout()
	fmt.Fprintln(out, "| Protocol | Longest pause without a join, ms | Of partitions that stay | Of those that move | Idle statements per second |\n|---|---|---|---|---|")
	fmt.Fprintf(out, "| no group | | | | %s |\n", r.idleStatements())
	for _, protocol := range groupProtocols {
		if err := t.createTopic(ctx, benchkit.Options{Producers: groupPartitions}); err != nil {
			return err
		}
		row, err := r.measure(ctx, protocol.options)
		if err != nil {
			return fmt.Errorf("%s: %w", protocol.name, err)
		}
		fmt.Fprintf(out, "| %s | %s |\n", protocol.name, row)
	}
	return nil
}

func (r *rebalanceRun) measure(ctx context.Context, options []kgo.Opt) (row string, err error) {
	r.partitions = [groupPartitions]partitionReads{}
	producing, stopProducing := context.WithCancelCause(ctx)
	defer stopProducing(nil)
	go func() { stopProducing(r.produce(producing)) }()
	for range groupMembers {
		leave, err := r.join(ctx, options)
		if err != nil {
			return "", err
		}
		defer leave()
	}
	var calm, stay, move []time.Duration
	for range r.joins {
		if err := r.awaitReaders(producing, groupMembers); err != nil {
			return "", err
		}
		time.Sleep(groupRest)
		r.takePauses()
		time.Sleep(groupRest / 2)
		before, _ := r.takePauses()
		leave, err := r.join(ctx, options)
		if err != nil {
			return "", err
		}
		err = r.awaitReaders(producing, groupMembers+1)
		stayed, moved := r.takePauses()
		if leave(); err != nil {
			return "", err
		}
		calm, stay, move = append(calm, before), append(stay, stayed), append(move, moved)
	}
	if err := r.awaitReaders(producing, groupMembers); err != nil {
		return "", err
	}
	stopProducing(nil)
	median := func(all []time.Duration) int64 { return slices.Sorted(slices.Values(all))[len(all)/2].Milliseconds() }
	return fmt.Sprintf("%d | %d | %d | %s", median(calm), median(stay), median(move), r.idleStatements()), nil
}

func (r *rebalanceRun) produce(ctx context.Context) error {
	w, err := r.target.connect(0)
	if err != nil {
		return err
	}
	defer w.Close()
	for tick := time.Tick(recordInterval); err == nil; <-tick {
		var first kgo.FirstErrPromise
		for n := range int32(groupPartitions) {
			w.client.Produce(ctx, &kgo.Record{Partition: n, Value: []byte("1")}, first.Promise())
		}
		err = errors.Join(w.client.Flush(ctx), first.Err())
	}
	return err
}

// join starts a member, and returns the function that ends it.
func (r *rebalanceRun) join(ctx context.Context, options []kgo.Opt) (leave func(), err error) {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(r.target.address), kgo.ConsumerGroup(r.target.topic), kgo.ConsumeTopics(r.target.topic))...)
	if err != nil {
		return nil, err
	}
	var polling sync.WaitGroup
	polling.Go(func() {
		for fetches := (kgo.Fetches{}); !fetches.IsClientClosed() && ctx.Err() == nil; {
			fetches = client.PollFetches(ctx)
			fetches.EachRecord(func(record *kgo.Record) { r.note(client, record) })
		}
	})
	return func() { client.Close(); polling.Wait() }, nil
}

func (r *rebalanceRun) note(reader *kgo.Client, record *kgo.Record) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if p := &r.partitions[record.Partition]; record.Offset >= p.next {
		*p = partitionReads{reader, record.Offset + 1, time.Now(), max(p.longest, time.Since(p.at)), p.moved || reader != p.reader}
	}
}

// takePauses returns the longest pauses since its last call, of the partitions that have kept and changed their readers.
func (r *rebalanceRun) takePauses() (stayed, moved time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i := range r.partitions {
		p := &r.partitions[i]
		if p.moved {
			moved = max(moved, p.longest)
		} else {
			stayed = max(stayed, p.longest)
		}
		p.longest, p.moved = 0, false
	}
	return stayed, moved
}

// awaitReaders waits until that many members have their share of the partitions, and all of them are being read.
func (r *rebalanceRun) awaitReaders(ctx context.Context, members int) error {
	for end := time.Now().Add(5 * time.Minute); time.Now().Before(end); {
		since, shares := time.Now(), map[*kgo.Client]int{}
		if time.Sleep(time.Second); ctx.Err() != nil {
			return context.Cause(ctx)
		}
		r.mu.Lock()
		partitions := r.partitions
		r.mu.Unlock()
		for _, p := range partitions {
			shares[p.reader]++
		}
		if len(shares) == members && !slices.ContainsFunc(partitions[:], func(p partitionReads) bool {
			return p.at.Before(since) || shares[p.reader] < groupPartitions/members
		}) {
			return nil
		}
	}
	return errors.New("the group did not become stable")
}

func (r *rebalanceRun) idleStatements() string {
	time.Sleep(2 * groupRest)
	began, before := time.Now(), r.proxy.statements.Load()
	time.Sleep(r.idleTime)
	return fmt.Sprintf("%.1f", float64(r.proxy.statements.Load()-before)/time.Since(began).Seconds())
}
