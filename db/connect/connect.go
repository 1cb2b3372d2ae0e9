// Package connect turns a connection string into a driver configuration for the server,
// the CLI and the migrator, follows a failover, and checks the database settings that Regent
// depends on.
package connect

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

// required are the settings that Regent's sessions depend on: the stored functions on the isolation level, and the
// driver's encoding of arguments on the other two.
var required = map[string]string{
	"default_transaction_isolation": "read committed",
	"standard_conforming_strings":   "on",
	"array_nulls":                   "on",
}

// Options adjust the sessions of a configuration.
type Options struct {
	// Settings are applied to each session, except behind a pooler.
	Settings map[string]string
	// Dedicated declares that each connection has its own session, even through a proxy.
	// Settings are then sent as startup parameters, which transaction poolers reject.
	Dedicated bool
	// PreferStandby selects a standby among several hosts, and the primary only if there is none.
	PreferStandby bool
}

// Parse parses a connection string, in any form that Translate knows. Its errors do not quote it. With several hosts it selects the writable one,
// unless target_session_attrs is set. Once any connection of the configuration has seen a newer
// timeline, those to a primary on an older one are closed, and new ones are rejected.
//
// Each session gets the required settings. synchronous_commit
// is raised from off to on unless the connection string or PGOPTIONS sets it. Sessions
// of a pooler are shared with other clients and are not changed; Check reports on them.
func Parse(dsn string, o Options) (*pgxpool.Config, error) {
	plain, err := Translate(dsn)
	if err != nil {
		return nil, err
	}
	pool, err := pgxpool.ParseConfig(plain)
	if err != nil {
		if keyword := refusedParameter(plain); keyword != nil {
			return nil, hidden{keyword.Error(), errors.Join(keyword, err)}
		}
		return nil, hidden{"it " + DSNHelp, err}
	}
	if _, err := configure(pool, o); err != nil {
		return nil, err
	}
	return pool, nil
}

// configure does the work of Parse after the driver's, and returns the setup that it has given each session.
func configure(pool *pgxpool.Config, o Options) (setup, error) {
	config := &pool.ConnConfig.Config
	if err := errors.Join(applyLibpqKeywords(config), checkRequireSSL(pool.ConnString())); err != nil {
		return setup{}, err
	}
	chosen := config.ValidateConnect != nil || strings.Contains(pool.ConnString(), "target_session_attrs") ||
		os.Getenv("PGTARGETSESSIONATTRS") != ""
	if !chosen && severalHosts(config) {
		config.ValidateConnect = pgconn.ValidateConnectTargetSessionAttrsReadWrite
		if o.PreferStandby {
			config.ValidateConnect = pgconn.ValidateConnectTargetSessionAttrsPreferStandby
		}
	}
	s := setup{settings: maps.Clone(required), dedicated: o.Dedicated, timeout: cmp.Or(config.ConnectTimeout, setupTimeout)}
	if o.Dedicated {
		maps.Copy(config.RuntimeParams, o.Settings)
	} else {
		maps.Copy(s.settings, o.Settings)
	}
	s.explicitCommit = strings.Contains(config.RuntimeParams["options"], "synchronous_commit")
	if level := take(config, "synchronous_commit"); level != "" {
		s.settings["synchronous_commit"], s.explicitCommit = level, true
	}
	config.AfterConnect = s.run
	follow(config, pool.BeforeConnect)
	return s, nil
}

const (
	setupTimeout = 30 * time.Second
	// asyncCommitKey marks a connection whose user chose synchronous_commit=off.
	asyncCommitKey = "regent.asyncCommit"
	// directKey marks a connection whose process ID is that of its backend.
	directKey = "regent.direct"
)

// Direct reports whether conn is known to have a backend of its own, with the process ID that it announces. A pooler
// announces a made-up one, even in session mode.
func Direct(conn *pgconn.PgConn) bool { return conn.CustomData()[directKey] == true }

// setup prepares each new session.
type setup struct {
	settings                  map[string]string
	dedicated, explicitCommit bool
	timeout                   time.Duration
}

// A pooler announces a process ID of its own, so $3 identifies a direct connection.
// synchronous_commit is also set when it is on, so that a reload cannot turn it off.
const setupQuery = `
	SELECT pg_catalog.pg_backend_pid() = $3::bigint, pg_catalog.count(pg_catalog.set_config(s.key, s.value, false))
	FROM (
		SELECT key, value FROM pg_catalog.json_each_text($1::json)
		UNION ALL
		SELECT 'synchronous_commit', 'on'
		WHERE NOT $2::boolean AND pg_catalog.current_setting('synchronous_commit') IN ('off', 'on')
	) s
	WHERE pg_catalog.pg_backend_pid() = $3::bigint OR $4::boolean`

func (s setup) run(ctx context.Context, conn *pgconn.PgConn) error {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	conn.CustomData()[asyncCommitKey] = s.explicitCommit && cmp.Or(s.settings["synchronous_commit"], "off") == "off"
	settings, _ := json.Marshal(s.settings) // strings always encode
	args := [][]byte{settings, fmt.Append(nil, s.explicitCommit), fmt.Append(nil, conn.PID()), fmt.Append(nil, s.dedicated)}
	result := conn.ExecParams(ctx, setupQuery, args, nil, nil, nil).Read()
	if result.Err != nil {
		return fmt.Errorf("set up the session: %w", result.Err)
	}
	conn.CustomData()[directKey] = string(result.Rows[0][0]) == "t"
	return nil
}
