package httpapi

import (
	"context"
	"iter"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db"
)

const (
	// jobRulesMaxAge is how long a server may miss a definition that it has not stored itself.
	jobRulesMaxAge = 5 * time.Second
	// jobRulesTimeout limits how long their lookup delays a response.
	jobRulesTimeout = time.Second
	maxRuleTenants  = 10_000
)

// jobRules caches the rules that tasks have for their jobs. It only serves warnings, so it may be stale.
type jobRules struct {
	mu      sync.Mutex
	tenants map[uuid.UUID]*tenantRules
}

type tenantRules struct {
	readAt  time.Time
	byQueue map[string][]db.JobRuleRow // replaced, but never changed
}

// forget makes the next request of a tenant read its rules.
func (r *jobRules) forget(tenant uuid.UUID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.tenants, tenant)
}

// get returns the cached rules. If they are old, one caller also gets the function with which to replace them.
func (r *jobRules) get(tenant uuid.UUID) (byQueue map[string][]db.JobRuleRow, replace func(map[string][]db.JobRuleRow)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.tenants == nil || len(r.tenants) > maxRuleTenants {
		r.tenants = map[uuid.UUID]*tenantRules{}
	}
	cached := r.tenants[tenant]
	if cached == nil {
		cached = &tenantRules{}
		r.tenants[tenant] = cached
	} else if time.Since(cached.readAt) < jobRulesMaxAge {
		return cached.byQueue, nil
	}
	cached.readAt = time.Now()
	return cached.byQueue, func(current map[string][]db.JobRuleRow) {
		r.mu.Lock()
		defer r.mu.Unlock()
		cached.byQueue = current
	}
}

func (b *base) rulesByQueue(ctx context.Context) map[string][]db.JobRuleRow {
	byQueue, replace := b.rules.get(auth.Tenant(ctx))
	if replace == nil {
		return byQueue
	}
	ctx, cancel := context.WithTimeout(ctx, jobRulesTimeout)
	defer cancel()
	rules, err := b.readJobRules(ctx, nil)
	if err != nil {
		b.log.Debug("cannot read the rules of tasks", "error", err)
		return byQueue
	}
	byQueue = map[string][]db.JobRuleRow{}
	for _, rule := range rules {
		byQueue[rule.Queue] = append(byQueue[rule.Queue], rule)
	}
	replace(byQueue)
	return byQueue
}

func (b *base) readJobRules(ctx context.Context, queue *string) (rules []db.JobRuleRow, err error) {
	tenant := auth.Tenant(ctx)
	err = b.pool.Read(ctx, func(ctx context.Context, q db.Querier) (err error) {
		rules, err = q.ListJobRules(ctx, tenant, queue)
		return err
	})
	return rules, err
}

// warnOfSkippedRules adds a warning for each rule of a task that one of the stored messages has skipped.
func (b *base) warnOfSkippedRules(ctx context.Context, in *memberWarnings, messages iter.Seq[ident.Addressed]) {
	var byQueue map[string][]db.JobRuleRow
	var warned []string
	for m := range messages {
		if byQueue == nil { // only now, because a request that stored nothing must not wait for the database
			if byQueue = b.rulesByQueue(ctx); len(byQueue) == 0 {
				return
			}
		}
		for _, rule := range byQueue[m.Queue] {
			if skips(m, rule) && len(warned) < maxWarnings && !slices.Contains(warned, rule.Warning) {
				warned = append(warned, rule.Warning)
				in.response.AppendHeader(warningHeader, rule.Warning)
			}
		}
	}
}

func skips(m ident.Addressed, rule db.JobRuleRow) bool {
	if rule.Header == "" {
		return m.Partition == "" || m.Partition == ident.DefaultPartition
	}
	return !strings.Contains(m.Headers, `"`+rule.Header)
}
