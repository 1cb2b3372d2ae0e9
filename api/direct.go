package api

import (
	"context"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5/pgxpool"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/httpapi"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/internal/transact"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// Direct calls the routes in the process of the command line, for the tenant of its database role. Its server is never
// started, so it has no listener, spool, metrics writer or other goroutine, and needs no closing. Routes that call the
// functions of queen_server, such as those of pushes and pops, fail for other roles.
//
// An application that wants the routes in its own process uses package regentserver.
type Direct struct {
	conns  *pgxpool.Pool
	server func() (*Server, error)
	tenant atomic.Pointer[uuid.UUID]
}

// NewDirect does no work before the first request.
func NewDirect(conns *pgxpool.Pool) *Direct {
	cfg := DefaultConfig()
	// Only the timeouts of the connections apply, which the user can change.
	cfg.Console, cfg.LockTimeout, cfg.AcquireTimeout = ConsoleOff, 0, 365*24*time.Hour
	return &Direct{conns: conns, server: sync.OnceValues(func() (*Server, error) { return New(cfg, conns, nil) })}
}

// Tenant returns the tenant of the database role.
func (d *Direct) Tenant(ctx context.Context) (uuid.UUID, error) {
	if known := d.tenant.Load(); known != nil {
		return *known, nil
	}
	tenant, err := db.New(d.conns).GetTenant(ctx)
	if err == nil {
		d.tenant.Store(&tenant)
	}
	return tenant, err
}

// Do is like the method of http.Client. If a route fails because a database call did, it returns the error of that call.
func (d *Direct) Do(r *http.Request) (*http.Response, error) {
	// Registering the routes takes about as long as connecting.
	var building sync.WaitGroup
	building.Go(func() { _, _ = d.server() })
	tenant, err := d.Tenant(r.Context())
	building.Wait()
	if err != nil {
		return nil, err
	}
	server, err := d.server()
	if err != nil {
		return nil, err
	}
	ctx, request := pool.BeginDirect(auth.WithTenant(r.Context(), tenant))
	if r = r.Clone(ctx); r.Body == nil {
		r.Body = http.NoBody
	}
	response := httptest.NewRecorder()
	server.handler.ServeHTTP(response, r)
	if response.Code >= http.StatusBadRequest && request.Failure != nil {
		return nil, request.Failure
	}
	return response.Result(), nil
}

// Segment returns what stands for a name in the path of a request. It works even for "", "..", and a name like that of a route.
func (*Direct) Segment(name string) string { return httpapi.Placeholder(name) }

// Schedule converts the result of set_schedule_v1, which the command line calls itself, as the routes would.
func (*Direct) Schedule(row db.ScheduleRow) (wire.PeriodicSchedule, error) {
	schedule, err := httpapi.ScheduleOf(row)
	schedule.Payload = row.Payload
	return schedule, err
}

// TimerResult does the same for a timer of the partition.
func (*Direct) TimerResult(row db.TimerResultRow, partition string) wire.TimerResult {
	return transact.TimerResult(row, partition)
}
