package api

import (
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5/pgxpool"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/httpapi"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/db/connect"
)

// JWTConfig selects the accepted JSON web tokens.
type JWTConfig = auth.JWTConfig

// Config holds the settings of the server. Create one with DefaultConfig or ConfigFromEnv. Each
// comment names the field's environment variable.
type Config struct {
	BindAddr     string // QUEEN_BIND_ADDR: listen address without a port
	Port         int    // PORT: 0 picks a free one
	MaxBodyBytes int64  // QUEEN_MAX_BODY_BYTES: largest request body
	TLSCert      string // REGENT_TLS_CERT: PEM file; with TLSKey the API speaks TLS only
	TLSKey       string // REGENT_TLS_KEY: PEM file
	Console      string // REGENT_CONSOLE: on, read-only or off
	Version      string // shown by /health, the console, the metrics and the document; by default that of the release
	Commit       string // of the build, shown beside Version; empty if unknown

	Kafka           bool   // set by REGENT_KAFKA_PORT: the server process also listens for Kafka clients
	KafkaPort       int    // REGENT_KAFKA_PORT: 0 picks a free one
	KafkaAdvertised string // REGENT_KAFKA_ADVERTISED: host:port for Kafka clients; empty is the address that they connected to
	KafkaAutoCreate bool   // REGENT_KAFKA_AUTO_CREATE_TOPICS: a client that asks for a missing topic creates it

	KafkaRebalanceDelay time.Duration // REGENT_KAFKA_INITIAL_REBALANCE_DELAY_MS: how long an empty group waits for more members

	// These apply to consumers with group.protocol=consumer. Zero is the default.
	KafkaSessionTimeout    time.Duration // REGENT_KAFKA_SESSION_TIMEOUT_MS: how long a silent member keeps its partitions
	KafkaHeartbeatInterval time.Duration // REGENT_KAFKA_HEARTBEAT_INTERVAL_MS: how often members send heartbeats

	KafkaTransactionMaxBytes   int64         // REGENT_KAFKA_TRANSACTION_MAX_BYTES: largest Kafka transaction
	KafkaTransactionMaxTimeout time.Duration // REGENT_KAFKA_TRANSACTION_MAX_TIMEOUT_MS: longest transaction.timeout.ms
	KafkaLosslessFailover      bool          // REGENT_KAFKA_LOSSLESS_FAILOVER: failovers lose nothing, so transactions may commit after them

	MaxItems         int   // REGENT_MAX_ITEMS: messages or acknowledgments per request; 0 is no limit
	MaxInflightBytes int64 // REGENT_MAX_INFLIGHT_BYTES: total size of the large requests in progress; 0 is no limit

	PopTimeout       time.Duration // DEFAULT_TIMEOUT, POP_DEFAULT_TIMEOUT_MS: long poll without a timeout
	PopWaitInitial   time.Duration // POP_WAIT_INITIAL_INTERVAL_MS: first recheck of a waiting pop
	PopWaitThreshold int           // POP_WAIT_BACKOFF_THRESHOLD: empty rechecks before the interval grows
	PopWaitFactor    float64       // POP_WAIT_BACKOFF_MULTIPLIER: growth of the interval
	PopWaitMax       time.Duration // POP_WAIT_MAX_INTERVAL_MS: longest interval
	SubscriptionMode string        // DEFAULT_SUBSCRIPTION_MODE: of a pop that names none
	AckRequireLease  bool          // REGENT_ACK_REQUIRE_LEASE: refuse a lease-less ack under a live lease

	EncryptionKey  string // QUEEN_ENCRYPTION_KEY: 64 hexadecimal characters; without, pushes to encrypted queues are refused
	EncryptionKeys string // REGENT_ENCRYPTION_KEYS: id:key,... for messages encrypted with earlier keys

	JWT              JWTConfig
	HeaderTimeout    time.Duration // REGENT_HEADER_TIMEOUT_MS: a client may take that long to send the head of a request
	BodyTimeout      time.Duration // REGENT_BODY_TIMEOUT_MS: and that long for its body
	RateLimit        float64       // REGENT_RATE_LIMIT: requests per second of a key, a token's subject, or an address; 0 is no limit
	RateBurst        int           // REGENT_RATE_BURST: burst size; 0 allows one second's requests
	CORSOrigins      []string      // REGENT_CORS_ORIGINS: allowed browser origins, or *
	APIKeys          bool          // REGENT_API_KEYS: ask for a key, also without JWT
	SkipPaths        []string      // JWT_SKIP_PATHS: paths that need neither; one that ends in / stands for all below it
	TenancyHeader    bool          // QUEEN_TENANCY_HEADER: work for the tenant that x-queen-tenant names
	TrustedProxy     bool          // QUEEN_KV_TRUSTED_PROXY: what sets that header is trusted; TenancyHeader needs it
	RoleTenant       bool          // REGENT_ROLE_TENANT: set Tenant to that of the database role at the start
	Tenant           uuid.UUID     // no variable: the tenant of callers without credentials; zero is the default tenant
	AllowWithoutAuth bool          // no variable: listen beyond this machine although nobody has to log in

	DatabaseURL      string          // DATABASE_URL, else built from PG_*
	Database         *pgxpool.Config // no variable: the configuration of an application's pool, which replaces DatabaseURL
	PoolSize         int             // DB_POOL_SIZE: 0 is the smaller of 20 and a quarter of max_connections
	ExecMode         string          // REGENT_EXEC_MODE: cache_statement, or cache_describe behind a transaction-mode pooler
	StatementTimeout time.Duration   // QUEEN_STMT_TIMEOUT_MS: 0 is none
	LockTimeout      time.Duration   // REGENT_LOCK_TIMEOUT_MS: 0 is none, or the role's behind a pooler; also limits retries after lock conflicts
	IdleTxTimeout    time.Duration   // REGENT_IDLE_TX_TIMEOUT_MS: 0 is none
	AcquireTimeout   time.Duration   // REGENT_ACQUIRE_TIMEOUT_MS: wait for a free connection
	StopTimeout      time.Duration   // REGENT_STOP_TIMEOUT_MS: grace for running requests

	ReadOnly      bool          // REGENT_READ_ONLY: prefer a standby and reject writes
	MaxReplicaLag time.Duration // REGENT_MAX_REPLICA_LAG_MS: a read-only server is not ready above it; 0 is no limit

	BufferDir         string        // FILE_BUFFER_DIR: folder of the spool; empty is none
	BufferMaxBytes    int64         // REGENT_FILE_BUFFER_MAX_BYTES: size of the spool; 0 is no limit
	BufferFlush       time.Duration // FILE_BUFFER_FLUSH_MS: polling interval of the replay
	BufferBatch       int           // FILE_BUFFER_MAX_BATCH: messages per replay call, unless one record has more
	BufferEvents      int           // FILE_BUFFER_EVENTS_PER_FILE: messages after which the next file is begun
	BufferSkipOrdered *bool         // REGENT_FILE_BUFFER_SKIP_ORDERED: events with a partition or a key are not spooled; nil means unless the server is alone

	RetentionEvery       time.Duration // RETENTION_INTERVAL: time between two sweeps, over all servers
	RetentionBatch       int           // RETENTION_BATCH_SIZE: segments a step deletes at most
	RetentionParallelism int           // RETENTION_PARALLELISM: partitions swept side by side, 1 to 16
	RetentionDueCap      int           // QUEEN_RETENTION_DUE_CAP: partitions that a sweep lists; 0 is batch size x parallelism x 5
	RetentionWalk        time.Duration // QUEEN_RETENTION_SAFETY_WALK_MS: time between two checks of when partitions are due
	PartitionCleanup     bool          // QUEEN_PARTITION_CLEANUP_ENABLED: delete partitions that nobody uses
	PartitionCleanupDays int           // PARTITION_CLEANUP_DAYS: days without use after which an empty partition is deleted
	MetricsRetentionDays int           // METRICS_RETENTION_DAYS: days after which metrics and the audit of deletions are removed
	TraceRetentionDays   int           // REGENT_TRACE_RETENTION_DAYS: days after which traces are removed; 0 keeps them

	Sweeper              bool          // QUEEN_SWEEPER: fire timers, delete expired keys and measure usage on this server
	TimerEvery           time.Duration // REGENT_TIMERS_INTERVAL_MS: time between two checks for due timers
	TimerBatch           int           // QUEEN_SWEEPER_CLAIM_BATCH: timers fired per transaction
	TimerMaxAttempts     int           // QUEEN_SWEEPER_MAX_ATTEMPTS: rejected pushes before a timer is a dead letter
	TimerBackoffMin      time.Duration // QUEEN_SWEEPER_BACKOFF_MIN_MS: delay after the first of them
	TimerBackoffMax      time.Duration // QUEEN_SWEEPER_BACKOFF_MAX_MS: longest such delay
	TimerHorizon         time.Duration // QUEEN_TIMERS_MAX_HORIZON_S: longest delay of a timer; 0 is no limit
	TimerMaxOps          int           // QUEEN_TIMERS_MAX_OPS_PER_CALL: timer operations per request
	TimerMaxPayloadBytes int           // QUEEN_TIMERS_MAX_PAYLOAD_BYTES: size of a timer's decoded payload

	CompactEvery  time.Duration // REGENT_COMPACTION_INTERVAL_MS: time between two runs of the compaction loop
	MetricsFlush  time.Duration // METRICS_FLUSH_MS: pause between flushes of the counters, a second at least
	MetricsLimit  int           // REGENT_METRICS_LAG_SERIES: most lag series that /metrics/prometheus shows
	StatsEvery    time.Duration // STATS_INTERVAL_MS: time between two counts of all queues, over all servers
	RetainedEvery time.Duration // RETAINED_BYTES_INTERVAL_MS: time between two measurements of what they keep on disk

	Flushers  int    // REGENT_FLUSHERS: most calls that carry pushes (and as many that carry acks) at a time
	Listen    bool   // REGENT_LISTEN: exchange notifications with other servers; without it their pushes take up to 20 ms longer
	ListenURL string // REGENT_LISTEN: the connection to listen on, where DatabaseURL leads to a transaction-mode pooler

	KV KVConfig

	ConsoleUserHeader bool // no variable: the application that forwards the console names its visitor in Regent-Console-User

	Ignored []Ignored // variables whose value was invalid
}

// Ignored is an environment variable whose invalid value was not used.
type Ignored struct {
	Name, Value string
	Used        string // the value used instead, in the variable's unit
}

// DefaultConfig returns the settings for an empty environment.
func DefaultConfig() Config {
	return Config{
		BindAddr: "127.0.0.1", Port: 6632, MaxBodyBytes: 64 << 20, Version: releaseVersion(), Console: ConsoleOn,
		MaxItems: 250_000, MaxInflightBytes: 96 << 20,
		PopTimeout: 30 * time.Second, PopWaitInitial: 100 * time.Millisecond, PopWaitThreshold: 3,
		PopWaitFactor: 2, PopWaitMax: time.Second, SubscriptionMode: "new",
		DatabaseURL: "postgres://postgres:postgres@localhost:5432/postgres?sslmode=disable",
		ExecMode:    "cache_statement", StatementTimeout: 30 * time.Second, LockTimeout: 5 * time.Second,
		IdleTxTimeout: time.Minute, AcquireTimeout: 5 * time.Second, StopTimeout: 20 * time.Second,
		HeaderTimeout: 10 * time.Second, BodyTimeout: 2 * time.Minute, MaxReplicaLag: time.Minute,
		JWT: auth.DefaultJWT(), SkipPaths: []string{"/health", "/metrics", "/"},
		BufferMaxBytes: 1 << 30, BufferFlush: 100 * time.Millisecond, BufferBatch: 100, BufferEvents: 10_000,
		RetentionEvery: 5 * time.Second, RetentionBatch: 1000, RetentionParallelism: 1, RetentionWalk: 24 * time.Hour,
		PartitionCleanup: true, PartitionCleanupDays: 30, MetricsRetentionDays: 90,
		Sweeper: true, TimerEvery: 100 * time.Millisecond, TimerHorizon: 90 * 24 * time.Hour, TimerMaxOps: 256, TimerMaxPayloadBytes: 1 << 20,
		TimerBatch: 1000, TimerMaxAttempts: 5, TimerBackoffMin: time.Second, TimerBackoffMax: time.Minute,
		CompactEvery: 15 * time.Second, KV: defaultKV(),
		MetricsFlush: time.Minute, MetricsLimit: 1000,
		StatsEvery: 10 * time.Second, RetainedEvery: 10 * time.Minute,
		Flushers: 2, Listen: true, KafkaAutoCreate: true, KafkaRebalanceDelay: 3 * time.Second,
		KafkaTransactionMaxBytes: 1 << 30, KafkaTransactionMaxTimeout: 24 * time.Hour,
	}
}

// Addr returns the listen address with its port.
func (c Config) Addr() string { return net.JoinHostPort(c.BindAddr, strconv.Itoa(c.Port)) }

// Guarded reports whether callers must authenticate.
func (c Config) Guarded() bool { return c.JWT.Enabled || c.APIKeys }

// local reports whether the listen address is a loopback address.
func (c Config) local() bool {
	ip := net.ParseIP(strings.Trim(c.BindAddr, "[]"))
	return c.BindAddr == "localhost" || ip != nil && ip.IsLoopback()
}

// CheckExposure returns an error if the server would accept remote connections without
// authentication, unless AllowWithoutAuth is set.
func (c Config) CheckExposure() error {
	if c.Guarded() || c.AllowWithoutAuth || c.local() {
		return nil
	}
	return fmt.Errorf("listening on %q lets everybody in: set JWT_ENABLED=true or REGENT_API_KEYS=true, or say --insecure", c.BindAddr)
}

func (c Config) check() error {
	if host, port, err := net.SplitHostPort(c.BindAddr); err == nil && port != "" {
		return fmt.Errorf("QUEEN_BIND_ADDR must not carry a port: got host %q and port %q, use PORT", host, port)
	}
	if c.Port < 0 || c.Port > 65535 {
		return fmt.Errorf("PORT must be between 0 and 65535, got %d", c.Port)
	}
	if c.MaxBodyBytes < 1 {
		return fmt.Errorf("QUEEN_MAX_BODY_BYTES must be positive, got %d", c.MaxBodyBytes)
	}
	if c.MaxItems < 0 || c.MaxInflightBytes < 0 {
		return errors.New("REGENT_MAX_ITEMS and REGENT_MAX_INFLIGHT_BYTES must not be negative")
	}
	if _, err := pool.ParseExecMode(c.ExecMode); err != nil {
		return err
	}
	if _, err := encryption.NewKeyring(c.EncryptionKey, c.EncryptionKeys, slog.New(slog.DiscardHandler)); err != nil {
		return err
	}
	if _, err := connect.Parse(c.ListenURL, connect.Options{}); c.ListenURL != "" && err != nil {
		return fmt.Errorf("REGENT_LISTEN must be true, false or a connection string: %w", err)
	}
	if c.BufferDir != "" && (c.BufferFlush <= 0 || c.BufferBatch < 1 || c.BufferEvents < 1 || c.BufferMaxBytes < 0) {
		return errors.New("FILE_BUFFER_FLUSH_MS, FILE_BUFFER_MAX_BATCH and FILE_BUFFER_EVENTS_PER_FILE must be positive")
	}
	if c.ReadOnly && c.BufferDir != "" {
		return errors.New("a read-only server cannot store the messages of a spool: unset FILE_BUFFER_DIR")
	}
	if c.TenancyHeader && !c.TrustedProxy {
		return errors.New("QUEEN_TENANCY_HEADER=true lets every client choose its tenant: only a proxy that sets x-queen-tenant itself may reach the server, confirm that with QUEEN_KV_TRUSTED_PROXY=true")
	}
	if c.RateLimit < 0 || c.RateBurst < 0 {
		return errors.New("REGENT_RATE_LIMIT and REGENT_RATE_BURST must not be negative")
	}
	if err := errors.Join(c.JWT.Check(), c.checkTLS(), c.checkConsole(), c.checkKafka(), httpapi.CheckOrigins(c.CORSOrigins)); err != nil {
		return err
	}
	if c.Flushers < 1 || c.AcquireTimeout <= 0 {
		return errors.New("REGENT_FLUSHERS and REGENT_ACQUIRE_TIMEOUT_MS must be positive")
	}
	if c.MetricsFlush < time.Second || c.MetricsLimit < 0 {
		return errors.New("METRICS_FLUSH_MS must be 1000 at least and REGENT_METRICS_LAG_SERIES not negative")
	}
	return nil
}
