package daemon

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"

	"github.com/jackc/pgx/v5/pgxpool"

	"regent.local/regent/api"
	"regent.local/regent/api/regentserver"
	"regent.local/regent/db/connect"
	"regent.local/regent/workers/s3sink"
)

// childPoolSize is below the default of Go, because these applications usually run a process for each processor.
const childPoolSize = 4

// childSettings are what the Python and TypeScript clients send. Arguments would show the password to other users.
type childSettings struct {
	DSN      string `json:"dsn"`
	Migrate  bool   `json:"migrate"`
	PoolSize int    `json:"poolSize"`
	Parent   int    `json:"parent"` // the application's process id
	// Listen is a direct connection string, for notifications if DSN leads to a pooler.
	Listen string `json:"listen"`
	// Renews says that the application answers requests for new credentials.
	Renews bool `json:"renews"`
	// NamesUsers says that the application sets the header with the console's user, and lets no visitor set it.
	NamesUsers bool `json:"namesUsers"`
}

// notInherited matches the variables that a child ignores. They belong to the application, or to another server: its
// listener, authentication, spool, role and database.
var notInherited = regexp.MustCompile(`^(PORT|QUEEN_BIND_ADDR|REGENT_(TLS|RATE|CORS|KAFKA)_.*|REGENT_CONSOLE|` +
	`JWT_.*|REGENT_API_KEYS|QUEEN_TENANCY_HEADER|(REGENT_)?FILE_BUFFER_.*|REGENT_READ_ONLY|DB_POOL_SIZE|DATABASE_URL|PG_.*)$`)

func readChildSettings(input *bufio.Reader) (s childSettings, err error) {
	line, _ := input.ReadBytes('\n')
	if json.Unmarshal(line, &s) != nil || s.Parent <= 0 || s.PoolSize < 0 {
		return s, errors.New("--child expects the settings of a client library on standard input")
	}
	if strings.TrimSpace(s.DSN) == "" {
		return s, errors.New("dsn is empty")
	}
	return s, connect.CheckDSN("dsn", s.DSN)
}

// database returns the connection string as an application's pool would have it.
func (s childSettings) database() (*pgxpool.Config, error) {
	// Unlike those of the driver, these errors do not quote the password.
	if _, err := connect.Parse(s.DSN, connect.Options{}); err != nil {
		return nil, fmt.Errorf("read the connection string: %w", err)
	}
	plain, err := connect.Translate(s.DSN)
	if err != nil {
		return nil, err
	}
	return pgxpool.ParseConfig(plain)
}

// options completes the settings from the environment.
func (s childSettings) options(logTo io.Writer, identify func(*api.Config)) (o regentserver.Options, err error) {
	cfg, err := api.ConfigFromEnv(func(name string) (string, bool) {
		if notInherited.MatchString(name) {
			return "", false
		}
		return os.LookupEnv(name)
	})
	if err != nil {
		return o, err
	}
	o = regentserver.Options{DSN: s.DSN, Migrate: s.Migrate, Configure: func(c *api.Config) {
		cfg.Port, cfg.PoolSize = c.Port, cmp.Or(s.PoolSize, childPoolSize)
		identify(&cfg)
		cfg.StopTimeout = childStop
		// No browser reaches the socket except through the application, which checks the host name. With a loopback
		// address here, the server would refuse the application's public name.
		cfg.BindAddr, cfg.ConsoleUserHeader = "", s.NamesUsers
		if c.ExecMode != api.DefaultConfig().ExecMode { // the connection string has asked for it
			cfg.ExecMode = c.ExecMode
		}
		*c = cfg
	}}
	// The log shares the application's standard error, so it has only problems unless more is asked for.
	if _, known := logLevel(os.Getenv("LOG_LEVEL")); !known || os.Getenv("LOG_LEVEL") == "" {
		_ = os.Setenv("LOG_LEVEL", "warn")
	}
	if o.Logger, err = newLogger(logTo, cfg.Ignored); err != nil {
		return o, err
	}
	o.Archive, err = s3sink.ConfigFromEnv(os.Getenv)
	return o, err
}
