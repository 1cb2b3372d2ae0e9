package quota

import (
	"cmp"
	"context"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// switchesMaxAge is how old the switches may be when a request uses them.
const switchesMaxAge = 500 * time.Millisecond

// refresh calls read if the switches are out of date. Concurrent callers share one read.
func (g *Gate) refresh(ctx context.Context) error {
	g.mu.Lock()
	fresh := time.Since(g.switchesRead) < min(switchesMaxAge, g.cfg.Refresh)
	g.mu.Unlock()
	if fresh {
		return nil
	}
	_, err, _ := g.reading.Do("", func() (any, error) { return nil, g.pool.Read(context.WithoutCancel(ctx), g.read) })
	return err
}

// read reads the switches, and also the quotas if they are out of date or have changed.
func (g *Gate) read(ctx context.Context, q db.Querier) error {
	began := time.Now()
	switches, err := q.GetKVSwitches(ctx)
	if err != nil {
		return err
	}
	g.mu.Lock()
	reload := began.Sub(g.quotasRead) >= g.cfg.Refresh || !switches.QuotasChangedAt.Equal(g.switches.QuotasChangedAt)
	g.mu.Unlock()
	var rows []db.KVQuotaRow
	if reload {
		if rows, err = q.ListKVQuotas(ctx); err != nil {
			return err
		}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if began.Before(g.switchesRead) {
		return nil
	}
	g.switches, g.switchesRead = switches, began
	if reload {
		g.replaceTenants(rows)
		g.quotasRead = began
	}
	return nil
}

// replaceTenants installs the stored tenants. It keeps another tenant only while it has used part of a rate limit.
func (g *Gate) replaceTenants(rows []db.KVQuotaRow) {
	tenants := make(map[uuid.UUID]*tenant, len(rows))
	for _, row := range rows {
		t := cmp.Or(g.tenants[row.TenantID], &tenant{})
		t.update(row, g.cfg)
		tenants[row.TenantID] = t
	}
	for id, t := range g.tenants {
		if tenants[id] == nil && (inUse(t.reads) || inUse(t.writes)) {
			t.update(db.KVQuotaRow{}, g.cfg)
			tenants[id] = t
		}
	}
	g.tenants, g.storedCount = tenants, len(rows)
}

// measure replaces a tenant's estimated usage with a new measurement. If that fails, the estimate stays in effect.
func (g *Gate) measure(ctx context.Context, id uuid.UUID, t *tenant) {
	_, _, _ = g.reading.Do(id.String(), func() (any, error) {
		began := time.Now()
		var row db.KVQuotaRow
		err := g.pool.Call(context.WithoutCancel(ctx), func(ctx context.Context, q db.Querier) (err error) {
			row, err = q.MeasureKVUsage(ctx, id)
			return err
		})
		g.mu.Lock()
		defer g.mu.Unlock()
		// A full tenant that keeps writing occupies at most 5% of a connection.
		t.nextMeasurement = time.Now().Add(max(time.Second, 20*time.Since(began)))
		if err != nil {
			g.log.WarnContext(ctx, "cannot measure a tenant's usage", "tenant", id, "error", wire.Clip(err.Error(), 300))
		} else {
			t.update(row, g.cfg)
		}
		return nil, nil
	})
}

// Status reads the switches and returns them with the state of the cached quotas.
func (g *Gate) Status(ctx context.Context) (wire.KVSwitches, error) {
	if err := g.pool.Read(ctx, g.read); err != nil {
		return wire.KVSwitches{}, err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	status := wire.KVSwitches{
		KVEnabled: g.switches.Kv, TimersScheduleEnabled: g.switches.TimersSchedule, TimersFireEnabled: g.switches.TimersFire,
		QuotaTenants: g.storedCount, QuotaAgeMs: time.Since(g.quotasRead).Milliseconds(),
	}
	for _, t := range g.tenants {
		status.QuotaHot = status.QuotaHot || t.reached(g.cfg.HotPercent)
	}
	return status, nil
}
