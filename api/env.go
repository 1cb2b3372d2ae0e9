package api

import (
	"errors"
	"fmt"
	"math"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"regent.local/regent/api/internal/httpapi"
	"regent.local/regent/db/input"
)

// ConfigFromEnv reads the settings through lookup, usually os.LookupEnv. An invalid boolean, rate
// limit or PG_PORT, or a listen address with a port, is an error; for limits on data, see
// dataLimits. Any other invalid number keeps its default and is listed in Ignored.
func ConfigFromEnv(lookup func(string) (string, bool)) (Config, error) {
	cfg := DefaultConfig()
	env := environment{lookup: lookup}
	env.text("QUEEN_BIND_ADDR", &cfg.BindAddr)
	env.number("PORT", &cfg.Port, 0)
	env.long("QUEEN_MAX_BODY_BYTES", &cfg.MaxBodyBytes, 1)
	env.number("REGENT_MAX_ITEMS", &cfg.MaxItems, 0)
	env.long("REGENT_MAX_INFLIGHT_BYTES", &cfg.MaxInflightBytes, 0)
	env.millis("POP_DEFAULT_TIMEOUT_MS", &cfg.PopTimeout, 0)
	env.millis("DEFAULT_TIMEOUT", &cfg.PopTimeout, 0)
	env.millis("POP_WAIT_INITIAL_INTERVAL_MS", &cfg.PopWaitInitial, 1)
	env.number("POP_WAIT_BACKOFF_THRESHOLD", &cfg.PopWaitThreshold, 0)
	env.factor("POP_WAIT_BACKOFF_MULTIPLIER", &cfg.PopWaitFactor)
	env.millis("POP_WAIT_MAX_INTERVAL_MS", &cfg.PopWaitMax, 1)
	env.mode("DEFAULT_SUBSCRIPTION_MODE", &cfg.SubscriptionMode)
	env.boolean("REGENT_ACK_REQUIRE_LEASE", &cfg.AckRequireLease)
	env.text("QUEEN_ENCRYPTION_KEY", &cfg.EncryptionKey)
	env.text("REGENT_ENCRYPTION_KEYS", &cfg.EncryptionKeys)
	env.number("DB_POOL_SIZE", &cfg.PoolSize, 1)
	env.text("REGENT_EXEC_MODE", &cfg.ExecMode)
	env.millis("QUEEN_STMT_TIMEOUT_MS", &cfg.StatementTimeout, 0)
	env.millis("REGENT_LOCK_TIMEOUT_MS", &cfg.LockTimeout, 0)
	env.millis("REGENT_IDLE_TX_TIMEOUT_MS", &cfg.IdleTxTimeout, 0)
	env.millis("REGENT_ACQUIRE_TIMEOUT_MS", &cfg.AcquireTimeout, 1)
	env.millis("REGENT_STOP_TIMEOUT_MS", &cfg.StopTimeout, 0)
	env.boolean("REGENT_READ_ONLY", &cfg.ReadOnly)
	env.millis("REGENT_MAX_REPLICA_LAG_MS", &cfg.MaxReplicaLag, 0)
	env.text("FILE_BUFFER_DIR", &cfg.BufferDir)
	env.long("REGENT_FILE_BUFFER_MAX_BYTES", &cfg.BufferMaxBytes, 0)
	env.millis("FILE_BUFFER_FLUSH_MS", &cfg.BufferFlush, 1)
	env.number("FILE_BUFFER_MAX_BATCH", &cfg.BufferBatch, 1)
	env.number("FILE_BUFFER_EVENTS_PER_FILE", &cfg.BufferEvents, 1)
	env.optionalBoolean("REGENT_FILE_BUFFER_SKIP_ORDERED", &cfg.BufferSkipOrdered)
	env.millis("RETENTION_INTERVAL", &cfg.RetentionEvery, 1)
	env.number("RETENTION_BATCH_SIZE", &cfg.RetentionBatch, 1)
	env.number("RETENTION_PARALLELISM", &cfg.RetentionParallelism, 1)
	env.number("QUEEN_RETENTION_DUE_CAP", &cfg.RetentionDueCap, 0)
	env.millis("QUEEN_RETENTION_SAFETY_WALK_MS", &cfg.RetentionWalk, 1)
	env.boolean("QUEEN_PARTITION_CLEANUP_ENABLED", &cfg.PartitionCleanup)
	env.number("PARTITION_CLEANUP_DAYS", &cfg.PartitionCleanupDays, 0)
	env.number("METRICS_RETENTION_DAYS", &cfg.MetricsRetentionDays, 1)
	env.number("REGENT_TRACE_RETENTION_DAYS", &cfg.TraceRetentionDays, 0)
	env.millis("REGENT_COMPACTION_INTERVAL_MS", &cfg.CompactEvery, 1)
	env.millis("METRICS_FLUSH_MS", &cfg.MetricsFlush, 1000)
	env.number("REGENT_METRICS_LAG_SERIES", &cfg.MetricsLimit, 0)
	env.millis("STATS_INTERVAL_MS", &cfg.StatsEvery, 1000)
	env.millis("RETAINED_BYTES_INTERVAL_MS", &cfg.RetainedEvery, 1000)
	env.number("REGENT_FLUSHERS", &cfg.Flushers, 1)
	env.listen(&cfg)
	readTimers(&env, &cfg)
	readKafka(&env, &cfg)
	env.text("REGENT_TLS_CERT", &cfg.TLSCert)
	env.text("REGENT_TLS_KEY", &cfg.TLSKey)
	env.text("REGENT_CONSOLE", &cfg.Console)
	env.millis("REGENT_HEADER_TIMEOUT_MS", &cfg.HeaderTimeout, 1)
	env.millis("REGENT_BODY_TIMEOUT_MS", &cfg.BodyTimeout, 1)
	env.rate("REGENT_RATE_LIMIT", &cfg.RateLimit)
	env.number("REGENT_RATE_BURST", &cfg.RateBurst, 0)
	env.list("REGENT_CORS_ORIGINS", &cfg.CORSOrigins)
	readJWT(&env, &cfg.JWT)
	env.boolean("REGENT_API_KEYS", &cfg.APIKeys)
	env.list("JWT_SKIP_PATHS", &cfg.SkipPaths)
	env.boolean("QUEEN_TENANCY_HEADER", &cfg.TenancyHeader)
	env.boolean("REGENT_ROLE_TENANT", &cfg.RoleTenant)
	env.boolean("QUEEN_KV_TRUSTED_PROXY", &cfg.TrustedProxy)
	readKV(&env, &cfg.KV, cfg.TenancyHeader)
	cfg.DatabaseURL = env.database()
	cfg.Ignored = env.ignored
	return cfg, errors.Join(append(env.errs, cfg.check())...)
}

func readTimers(env *environment, c *Config) {
	env.boolean("QUEEN_SWEEPER", &c.Sweeper)
	env.millis("REGENT_TIMERS_INTERVAL_MS", &c.TimerEvery, 1)
	env.number("QUEEN_SWEEPER_CLAIM_BATCH", &c.TimerBatch, 1)
	env.number("QUEEN_SWEEPER_MAX_ATTEMPTS", &c.TimerMaxAttempts, 1)
	env.millis("QUEEN_SWEEPER_BACKOFF_MIN_MS", &c.TimerBackoffMin, 1)
	env.millis("QUEEN_SWEEPER_BACKOFF_MAX_MS", &c.TimerBackoffMax, 1)
	env.seconds("QUEEN_TIMERS_MAX_HORIZON_S", &c.TimerHorizon, 0)
	env.number("QUEEN_TIMERS_MAX_OPS_PER_CALL", &c.TimerMaxOps, 1)
	env.number("QUEEN_TIMERS_MAX_PAYLOAD_BYTES", &c.TimerMaxPayloadBytes, 1)
}

func readJWT(env *environment, c *JWTConfig) {
	env.boolean("JWT_ENABLED", &c.Enabled)
	env.text("JWT_ALGORITHM", &c.Algorithm)
	env.text("JWT_SECRET", &c.Secret)
	env.text("JWT_PUBLIC_KEY", &c.PublicKey)
	env.text("JWT_JWKS_URL", &c.KeySetURL)
	env.seconds("JWT_JWKS_REFRESH_INTERVAL", &c.KeySetFresh, 1)
	env.millis("JWT_JWKS_TIMEOUT_MS", &c.KeySetWait, 1)
	env.text("JWT_ISSUER", &c.Issuer)
	env.text("JWT_AUDIENCE", &c.Audience)
	env.seconds("JWT_CLOCK_SKEW", &c.ClockSkew, 0)
	env.text("JWT_ROLES_CLAIM", &c.RoleClaim)
	env.text("JWT_ROLES_ARRAY_CLAIM", &c.RolesClaim)
	env.text("JWT_ROLE_ADMIN", &c.Admin)
	env.text("JWT_ROLE_READ_WRITE", &c.ReadWrite)
	env.text("JWT_ROLE_READ_ONLY", &c.ReadOnly)
	env.text("JWT_ROLE_WRITE_ONLY", &c.WriteOnly)
}

// environment parses variables and collects their errors.
type environment struct {
	lookup  func(string) (string, bool)
	errs    []error
	ignored []Ignored
}

func (e *environment) text(name string, into *string) {
	if value, ok := e.lookup(name); ok {
		*into = value
	}
}

func (e *environment) boolean(name string, into *bool) {
	value, _ := e.lookup(name)
	switch strings.ToLower(strings.TrimSpace(value)) {
	case "":
	case "true", "1", "yes", "on":
		*into = true
	case "false", "0", "no", "off":
		*into = false
	default:
		e.errs = append(e.errs, fmt.Errorf("%s must be true or false (1/0, yes/no, on/off), got %q", name, value))
	}
}

// optionalBoolean leaves into as it is if the variable is unset or empty.
func (e *environment) optionalBoolean(name string, into **bool) {
	if value, _ := e.lookup(name); strings.TrimSpace(value) != "" {
		*into = new(bool)
		e.boolean(name, *into)
	}
}

// listen reads a boolean or the connection string of a direct connection.
func (e *environment) listen(cfg *Config) {
	if dsn, _ := e.lookup("REGENT_LISTEN"); strings.Contains(dsn, "://") || strings.ContainsAny(dsn, "=@") {
		cfg.Listen, cfg.ListenURL = true, dsn
		return
	}
	e.boolean("REGENT_LISTEN", &cfg.Listen)
}

// dataLimits are the variables that decide when data is deleted, given up or refused, so that their default must not
// replace an invalid value.
var dataLimits = []string{
	"METRICS_RETENTION_DAYS", "PARTITION_CLEANUP_DAYS", "QUEEN_KV_MAX_KEY_BYTES", "QUEEN_KV_MAX_VALUE_BYTES", "QUEEN_MAX_BODY_BYTES",
	"QUEEN_SWEEPER_MAX_ATTEMPTS", "QUEEN_TIMERS_MAX_HORIZON_S", "QUEEN_TIMERS_MAX_PAYLOAD_BYTES",
	"REGENT_FILE_BUFFER_MAX_BYTES", "REGENT_MAX_INFLIGHT_BYTES", "REGENT_MAX_ITEMS", "REGENT_TRACE_RETENTION_DAYS",
}

// integer returns a number in [least, most], or used if the variable has none.
func (e *environment) integer(name string, used, least, most int64) int64 {
	value, _ := e.lookup(name)
	n, err := strconv.ParseInt(strings.TrimSpace(value), 10, 64)
	if err == nil && n >= least && n <= most {
		return n
	}
	if slices.Contains(dataLimits, name) && strings.TrimSpace(value) != "" {
		e.errs = append(e.errs, fmt.Errorf("%s must be a whole number from %d to %d, got %q", name, least, most, value))
		return used
	}
	instead := strconv.FormatInt(used, 10)
	if used < least {
		instead = "automatic"
	}
	e.ignore(name, value, instead)
	return used
}

// ignore records an invalid value, unless it is empty.
func (e *environment) ignore(name, value, used string) {
	if strings.TrimSpace(value) != "" {
		e.ignored = append(e.ignored, Ignored{Name: name, Value: value, Used: used})
	}
}

func (e *environment) long(name string, into *int64, least int64) {
	*into = e.integer(name, *into, least, math.MaxInt64)
}

func (e *environment) number(name string, into *int, least int64) {
	*into = int(e.integer(name, int64(*into), least, math.MaxInt32))
}

func (e *environment) millis(name string, into *time.Duration, least int64) {
	*into = time.Duration(e.integer(name, into.Milliseconds(), least, math.MaxInt32)) * time.Millisecond
}

func (e *environment) seconds(name string, into *time.Duration, least int64) {
	*into = time.Duration(e.integer(name, int64(into.Seconds()), least, math.MaxInt32)) * time.Second
}

// mode reads a subscription mode. An unknown word means all.
func (e *environment) mode(name string, into *string) {
	e.text(name, into)
	word := strings.ToLower(strings.TrimSpace(*into))
	if mode := httpapi.SubscriptionMode(word); mode != "new" && word != mode {
		e.ignore(name, *into, mode)
	}
}

// rate reads requests per second. An invalid value is an error, because the default is no limit.
func (e *environment) rate(name string, into *float64) {
	value, _ := e.lookup(name)
	if value = strings.TrimSpace(value); value == "" {
		return
	}
	n, err := strconv.ParseFloat(value, 64)
	if err != nil || !(n >= 0 && n <= 1e9) {
		e.errs = append(e.errs, fmt.Errorf("%s must be a number of calls a second, got %q", name, value))
		return
	}
	*into = n
}

// list reads a comma-separated list.
func (e *environment) list(name string, into *[]string) {
	value, set := e.lookup(name)
	if !set {
		return
	}
	*into = nil
	for word := range strings.SplitSeq(value, ",") {
		if word = strings.TrimSpace(word); word != "" {
			*into = append(*into, word)
		}
	}
}

func (e *environment) factor(name string, into *float64) {
	value, _ := e.lookup(name)
	if f, err := strconv.ParseFloat(strings.TrimSpace(value), 64); err == nil && f >= 1 && f <= 1000 {
		*into = f
		return
	}
	e.ignore(name, value, strconv.FormatFloat(*into, 'g', -1, 64))
}

// database returns DATABASE_URL, or a URL built from the PG_* variables.
func (e *environment) database() string {
	if dsn, ok := e.lookup("DATABASE_URL"); ok && dsn != "" {
		return dsn
	}
	host, port, user, password := "localhost", 5432, "postgres", "postgres"
	e.text("PG_HOST", &host)
	e.databasePort(&port)
	e.text("PG_USER", &user)
	e.text("PG_PASSWORD", &password)
	name := "postgres"
	for _, from := range []string{"PG_DB", "PG_DATABASE"} {
		if value, _ := e.lookup(from); value != "" {
			name = value
		}
	}
	dsn := url.URL{Scheme: "postgres", User: url.UserPassword(user, password), Path: "/" + name, RawQuery: e.tls().Encode()}
	if strings.HasPrefix(host, "/") { // a socket folder does not fit into the authority of a URL
		query := e.tls()
		query.Set("host", host)
		query.Set("port", strconv.Itoa(port))
		dsn.RawQuery = query.Encode()
	} else {
		dsn.Host = net.JoinHostPort(host, strconv.Itoa(port))
	}
	return dsn.String()
}

// databasePort reads PG_PORT. An invalid value is an error, because the default port may belong to
// another database.
func (e *environment) databasePort(into *int) {
	value, _ := e.lookup("PG_PORT")
	port, err := DatabasePort(value)
	if err != nil {
		e.errs = append(e.errs, err)
		return
	}
	*into = port
}

// DatabasePort parses the value of PG_PORT. It returns 5432 for an empty value, and for the one that Kubernetes
// sets for a service named pg.
func DatabasePort(value string) (int, error) {
	trimmed := strings.TrimSpace(value)
	if trimmed == "" || input.IsServiceLink(trimmed) {
		return 5432, nil
	}
	port, err := strconv.ParseUint(trimmed, 10, 16)
	if err != nil || port == 0 {
		return 0, fmt.Errorf("PG_PORT must be a port from 1 to 65535, got %q", value)
	}
	return int(port), nil
}

func (e *environment) tls() url.Values {
	use, verify, root := false, true, ""
	e.boolean("PG_USE_SSL", &use)
	e.boolean("PG_SSL_REJECT_UNAUTHORIZED", &verify)
	e.text("PG_SSL_ROOT_CERT", &root)
	query := url.Values{"sslmode": {"disable"}}
	switch {
	case use && verify:
		query.Set("sslmode", "verify-full")
	case use:
		query.Set("sslmode", "require")
	}
	if use && root != "" {
		query.Set("sslrootcert", root)
	}
	return query
}
