package integration

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
)

// An expiry is the end of a lease by its time, as the database has seen it.
type expiry struct {
	*process
	lease       string
	first, last int // its unfinished messages
	at          moment
}

// recordExpiries keeps the expired leases that a pop replaces, and adds them to those that are still there.
const recordExpiries = `
	CREATE TABLE public.replaced (partition_id uuid, worker text, lease text, first bigint, last bigint, since timestamptz, at timestamptz);
	CREATE FUNCTION public.record_cursor() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO public.replaced
		VALUES (OLD.partition_id, OLD.worker_name, OLD.worker_id, OLD.committed + 1, OLD.batch_end, OLD.lease_acquired_at, OLD.lease_expires_at); RETURN NULL; END';
	CREATE FUNCTION public.record_message() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO public.replaced
		VALUES (OLD.partition_id, OLD.worker_name, OLD.lease_id, OLD."offset", OLD."offset", OLD.leased_at, OLD.due_at); RETURN NULL; END';
	CREATE TRIGGER record_expiry AFTER UPDATE ON queen.log_consumers FOR EACH ROW
		WHEN (OLD.worker_id IS NOT NULL AND OLD.lease_expires_at < clock_timestamp()) EXECUTE FUNCTION public.record_cursor();
	CREATE TRIGGER record_expiry AFTER UPDATE OR DELETE ON queen.log_open_messages FOR EACH ROW
		WHEN (OLD.lease_id IS NOT NULL AND OLD.due_at < clock_timestamp()) EXECUTE FUNCTION public.record_message();
	CREATE VIEW public.expiries AS
		SELECT * FROM public.replaced
		UNION SELECT partition_id, worker_name, worker_id, committed + 1, batch_end, lease_acquired_at, lease_expires_at
		FROM queen.log_consumers WHERE worker_id IS NOT NULL AND lease_expires_at < now()
		UNION SELECT partition_id, worker_name, lease_id, "offset", "offset", leased_at, due_at
		FROM queen.log_open_messages WHERE lease_id IS NOT NULL AND due_at < now()`

// readExpiries leaves out the waits for the worker of a last attempt, which look like a further lease with the same start.
func (d *driver) readExpiries() {
	rows, _ := d.sql.db.Pool.Query(d.Context(), `SELECT DISTINCT ON (p.id, e.first, e.since) e.worker, e.lease, base + e.first, base + e.last, e.at
		FROM public.expiries e JOIN queen.log_partitions p ON p.id = e.partition_id,
			LATERAL (SELECT (array_position($2::text[], `+plannedName+`) - 1) * $1::int AS base) b
		WHERE base IS NOT NULL ORDER BY p.id, e.first, e.since, e.at`, d.PerPartition, d.partitionNames())
	var err error
	d.expiries, err = pgx.CollectRows(rows, func(row pgx.CollectableRow) (e expiry, err error) {
		var worker string
		var at time.Time
		if err := row.Scan(&worker, &e.lease, &e.first, &e.last, &at); err != nil {
			return e, err
		}
		pid, err := strconv.Atoi(worker[strings.LastIndexByte(worker, ':')+1:])
		// The log rounds its times down to a millisecond.
		e.process, e.at = d.byPID[pid], at.Sub(d.began)-time.Millisecond
		return e, err
	})
	require.NoError(d, err)
}

func (e expiry) has(n int) bool { return e.first <= n && n <= e.last }

func (e expiry) String() string {
	return fmt.Sprintf("the lease of messages %d to %d (process %d, expired at %v)", e.first, e.last, e.id, e.at.Round(time.Millisecond))
}

// expired returns when the lease of a call expired, unless the call's messages were finished by then.
func (h *history) expired(c *call) moment {
	at := never
	for _, e := range h.expiries {
		if e.lease == c.lease && slices.ContainsFunc(c.messages, e.has) {
			at = min(at, e.at)
		}
	}
	return at
}

// lost reports whether the result of a call may not have been applied, because its lease has expired.
func (h *history) lost(c *call) bool { return h.expired(c) != never }

// anyLeaseExpiring reports whether a lease that later expired had been renewed for the last time by t.
func (h *history) anyLeaseExpiring(t moment) bool {
	return slices.ContainsFunc(h.expiries, func(e expiry) bool { return e.at-leaseTime < t })
}

// checkRenewals: a lease expires only if its process has died, or could not reach a server in time. A worker that stops
// does not wait long for a slow pop or ack.
func checkRenewals(h *history, report reporter) {
	for _, e := range h.expiries {
		died := h.died(e.process) && e.exited < e.at
		leftBehind := h.stopping(e.process) < e.at && h.lag(h.stopping(e.process), e.exited) > 0
		if !died && !leftBehind && h.lag(e.at-leaseTime, e.at) < leaseTime/3 {
			report("%v was neither renewed nor released", e)
		}
	}
}

// checkStarts: no call starts on a lease that has expired.
func checkStarts(h *history, report reporter) {
	for _, c := range h.calls {
		if at := h.expired(c); at < c.start && !h.startedInStall(c) {
			report("%v started although its lease had expired at %v", c, at.Round(time.Millisecond))
		}
	}
}

// keptSilent reports whether a worker may have been unable to show in time that it had outlived a lease. It does not try
// if it could not run for most of the lease time, and it gives up when it stops.
func (h *history) keptSilent(e expiry) bool {
	until := e.at + workerWait
	blocked := slices.ContainsFunc(h.stalls, func(s stall) bool {
		return s.process == e.process && s.to-s.from > leaseTime/2 && s.from < until && s.to > e.at-2*leaseTime
	})
	stopped := h.stopping(e.process) < until && h.lag(e.at-leaseTime, e.exited) > 0
	return blocked || stopped || h.lag(e.at, until) > workerWait/3
}
