package benchkit

import (
	"context"
	"fmt"
	"os"
	"strconv"

	"github.com/jackc/pgx/v5"
)

// usage is a reading of what the database has spent so far; nil: not readable.
type usage struct {
	wal, stored    *float64
	server, client *float64        // CPU seconds
	cpu            map[int]float64 // CPU seconds of each PostgreSQL process
}

// cpuSince is the CPU time that PostgreSQL used between two readings. A process that started in between, such as a
// new connection of a pool, counts in full.
func (u usage) cpuSince(before usage) *float64 {
	if u.cpu == nil || before.cpu == nil {
		return nil
	}
	var sum float64
	for pid, seconds := range u.cpu {
		sum += seconds - before.cpu[pid]
	}
	return &sum
}

// meter reads a database through a connection of its own.
type meter struct {
	conn    *pgx.Conn
	version string
}

func openMeter(ctx context.Context, dsn string) (*meter, error) {
	conn, err := pgx.Connect(ctx, dsn)
	if err != nil {
		return nil, fmt.Errorf("connect: %w", err)
	}
	return &meter{conn: conn, version: conn.PgConn().ParameterStatus("server_version")}, nil
}

func (m *meter) close() { _ = m.conn.Close(context.Background()) }

// settle brings the database to a known state: statistics as autovacuum would
// leave them, and a checkpoint where the role may ask for one.
func (m *meter) settle(ctx context.Context, vacuum bool) error {
	if vacuum {
		if _, err := m.conn.Exec(ctx, "VACUUM ANALYZE"); err != nil {
			return fmt.Errorf("vacuum: %w", err)
		}
	}
	var allowed bool
	err := m.conn.QueryRow(ctx, `SELECT rolsuper OR pg_has_role(current_user, 'pg_checkpoint', 'MEMBER')
		FROM pg_roles WHERE rolname = current_user`).Scan(&allowed)
	if err != nil || !allowed {
		return err
	}
	if _, err := m.conn.Exec(ctx, "CHECKPOINT"); err != nil {
		return fmt.Errorf("checkpoint: %w", err)
	}
	return nil
}

// read takes a reading.
func (m *meter) read(ctx context.Context) (usage, error) {
	var u usage
	err := m.conn.QueryRow(ctx, `SELECT pg_wal_lsn_diff(pg_current_wal_lsn(), '0/0')::float8,
		(SELECT coalesce(sum(pg_total_relation_size(c.oid)), 0)::float8 FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
		 WHERE c.relkind IN ('r', 'm') AND n.nspname NOT IN ('pg_catalog', 'information_schema'))`).Scan(&u.wal, &u.stored)
	if err != nil {
		return usage{}, fmt.Errorf("read WAL position and sizes: %w", err)
	}
	u.cpu, err = m.readCPU(ctx)
	return u, err
}

// readCPU returns the CPU seconds of each PostgreSQL process but the meter's own; nil if they run on another machine.
func (m *meter) readCPU(ctx context.Context) (map[int]float64, error) {
	rows, _ := m.conn.Query(ctx, "SELECT pid FROM pg_stat_activity WHERE pid <> pg_backend_pid()")
	pids, err := pgx.CollectRows(rows, pgx.RowTo[int])
	if err != nil {
		return nil, fmt.Errorf("read the server's processes: %w", err)
	}
	if _, err := backendSeconds(int(m.conn.PgConn().PID())); err != nil {
		return nil, nil
	}
	used := make(map[int]float64, len(pids))
	for _, pid := range pids {
		if seconds, err := backendSeconds(pid); err == nil { // it fails for a process that has just ended
			used[pid] = seconds
		}
	}
	return used, nil
}

// backendSeconds is the CPU time of a PostgreSQL process. The name check rejects the process ids of a remote server.
func backendSeconds(pid int) (float64, error) {
	name, err := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/comm")
	if err != nil {
		return 0, err
	}
	if string(name) != "postgres\n" {
		return 0, fmt.Errorf("process %d is not a server of this machine", pid)
	}
	return ProcessSeconds(pid)
}

// optionalSeconds is ProcessSeconds, or nil if pid is 0 or the time cannot be read.
func optionalSeconds(pid int) *float64 {
	if seconds, err := ProcessSeconds(pid); pid != 0 && err == nil {
		return &seconds
	}
	return nil
}
