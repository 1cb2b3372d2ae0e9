package pool

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/jackc/pgx/v5/pgxpool"

	"regent.local/regent/db/connect"
	"regent.local/regent/db/session"
)

// DefaultSize is the size of a pool, unless that is more than a quarter of max_connections. Two servers then leave
// at least half of the connections to the application.
const DefaultSize = 20

// Config configures the connections and the calls on them. A zero statement, lock or idle timeout
// disables that timeout.
type Config struct {
	URL              string
	Application      *pgxpool.Config // replaces URL
	Size             int             // 0 selects the default
	ExecMode         string          // cache_statement, or cache_describe behind a transaction pooler
	AcquireTimeout   time.Duration
	StatementTimeout time.Duration
	LockTimeout      time.Duration
	IdleTxTimeout    time.Duration
	ReadOnly         bool // prefer a standby, and make the sessions read-only
}

// retryWindow returns how long lock conflicts are retried. A call that waited for the whole lock
// timeout is not retried.
func (c Config) retryWindow() time.Duration {
	if c.LockTimeout <= 0 {
		return 5 * time.Second
	}
	return c.LockTimeout * 9 / 10
}

// ParseExecMode returns the driver mode for a value of REGENT_EXEC_MODE.
func ParseExecMode(name string) (pgx.QueryExecMode, error) {
	switch name {
	case "cache_statement":
		return pgx.QueryExecModeCacheStatement, nil
	case "cache_describe":
		return pgx.QueryExecModeCacheDescribe, nil
	}
	return 0, fmt.Errorf("REGENT_EXEC_MODE must be cache_statement or cache_describe, got %q", name)
}

// Open opens a pool with the settings of PgxConfig. The caller closes it.
func Open(ctx context.Context, cfg Config) (*pgxpool.Pool, error) {
	pool, err := PgxConfig(cfg)
	if err != nil {
		return nil, err
	}
	if cfg.Size == 0 {
		if pool.MaxConns, err = defaultSize(ctx, pool); err != nil {
			return nil, fmt.Errorf("connect to the database: %w", err)
		}
	}
	opened, err := pgxpool.NewWithConfig(ctx, pool)
	if err != nil {
		return nil, fmt.Errorf("open the connection pool: %w", err)
	}
	return opened, nil
}

func defaultSize(ctx context.Context, pool *pgxpool.Config) (int32, error) {
	config, err := connect.Single(ctx, pool)
	if err != nil {
		return 0, err
	}
	limit, err := session.MaxConnections(ctx, config)
	return int32(max(2, min(DefaultSize, limit/4))), err
}

// PgxConfig returns the driver configuration. Sessions use READ COMMITTED, UTC and the timeouts of
// cfg. Behind a transaction pooler, the isolation level and timeouts must be set on the role; see also LimitLockWaits.
func PgxConfig(cfg Config) (*pgxpool.Config, error) {
	mode, err := ParseExecMode(cfg.ExecMode)
	if err != nil {
		return nil, err
	}
	pool, err := cfg.parse(connect.Options{
		Settings: cfg.settings(), Dedicated: mode == pgx.QueryExecModeCacheStatement, PreferStandby: cfg.ReadOnly,
	})
	if err != nil {
		return nil, fmt.Errorf("read the connection string: %w", err)
	}
	pool.ConnConfig.DefaultQueryExecMode = mode
	pool.MaxConns = int32(max(cfg.Size, 2))
	session.WatchReplication(pool.ConnConfig)
	pool.MaxConnIdleTime = 5 * time.Minute
	pool.MaxConnLifetime = time.Hour
	pool.MaxConnLifetimeJitter = 10 * time.Minute
	if pool.ConnConfig.ConnectTimeout == 0 {
		pool.ConnConfig.ConnectTimeout = cfg.AcquireTimeout
	}
	pool.ShouldPing = func(_ context.Context, p pgxpool.ShouldPingParams) bool {
		return p.IdleDuration > time.Second || hasPendingRead(p.Conn.PgConn().Conn())
	}
	params := pool.ConnConfig.RuntimeParams // poolers accept these two
	params["application_name"], params["timezone"] = cmp.Or(params["application_name"], "regent"), "UTC"
	adopted := pool.AfterConnect
	pool.AfterConnect = func(ctx context.Context, conn *pgx.Conn) error {
		if adopted != nil {
			if err := adopted(ctx, conn); err != nil {
				return err
			}
		}
		conn.PgConn().CustomData()[openedAtKey] = time.Now()
		keepRawJSON(conn.TypeMap())
		session.HoldTimes(conn.TypeMap())
		session.PlainIDs(conn.TypeMap())
		return nil
	}
	return pool, nil
}

func (c Config) parse(o connect.Options) (*pgxpool.Config, error) {
	if c.Application != nil {
		return connect.Adopt(c.Application, o)
	}
	return connect.Parse(c.URL, o)
}

func (c Config) settings() map[string]string {
	settings := map[string]string{
		"client_min_messages":                 "warning", // for session.CheckReplicated
		"default_transaction_isolation":       "read committed",
		"statement_timeout":                   strconv.FormatInt(c.StatementTimeout.Milliseconds(), 10),
		"lock_timeout":                        strconv.FormatInt(c.LockTimeout.Milliseconds(), 10),
		"idle_in_transaction_session_timeout": strconv.FormatInt(c.IdleTxTimeout.Milliseconds(), 10),
	}
	if c.ReadOnly {
		settings["default_transaction_read_only"] = "on"
	}
	return settings
}

// keepRawJSON scans json and jsonb into a json.RawMessage without parsing them.
func keepRawJSON(types *pgtype.Map) {
	unmarshal := func(data []byte, into any) error {
		if raw, ok := into.(*json.RawMessage); ok {
			*raw = append((*raw)[:0], data...)
			return nil
		}
		return json.Unmarshal(data, into)
	}
	types.RegisterType(&pgtype.Type{Name: "json", OID: pgtype.JSONOID, Codec: &pgtype.JSONCodec{Marshal: json.Marshal, Unmarshal: unmarshal}})
	types.RegisterType(&pgtype.Type{Name: "jsonb", OID: pgtype.JSONBOID, Codec: &pgtype.JSONBCodec{Marshal: json.Marshal, Unmarshal: unmarshal}})
}
