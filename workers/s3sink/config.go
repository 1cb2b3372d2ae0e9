package s3sink

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/minio/minio-go/v7/pkg/s3utils"

	"regent.local/regent/db/input"
)

// Config holds the settings of a sink. See docs/reference/archive.md.
type Config struct {
	Destination Destination
	Name        string
	Queues      []string // nil selects all queues
	Encoding    Encoding
	TargetBytes int64 // uncompressed size at which a window closes
	MaxWindow   time.Duration
	Poll        time.Duration
	SkipBacklog bool // a new queue starts now instead of at its first message
	Decrypt     bool
}

// Destination locates an archive: a folder if Dir is set, and otherwise a bucket.
type Destination struct {
	Prefix string
	Dir    string

	Endpoint       *url.URL
	Region, Bucket string
	PathStyle      bool
	SSE, KMSKeyID  string

	AccessKey, SecretKey, SessionToken string
	CredentialsFile, Profile           string // instead of the keys
}

// String returns the bucket or folder and the prefix, and never a secret.
func (d Destination) String() string {
	if d.Dir != "" {
		return strings.TrimSuffix(d.Dir, "/") + "/" + d.Prefix
	}
	return "s3://" + d.Bucket + "/" + d.Prefix
}

var sinkName = regexp.MustCompile(`^[A-Za-z0-9._-]{1,64}$`)

// ConfigFromEnv reads the sink's settings. It returns nil if neither queues nor a destination are set. An error names
// every invalid variable.
func ConfigFromEnv(getenv func(string) string) (*Config, error) {
	e := &environment{getenv: getenv}
	if e.text("QUEEN_S3_QUEUES") == "" {
		for _, name := range []string{"REGENT_SINK_DIR", "QUEEN_S3_BUCKET"} {
			e.require(e.text(name) == "", "%s archives nothing without QUEEN_S3_QUEUES: set that to the queues or to *, or unset both", name)
		}
		return nil, e.err()
	}
	c := &Config{
		Destination: e.destination(e.text("REGENT_SINK_DIR")),
		Name:        cmp.Or(e.text("QUEEN_S3_SINK"), "default"),
		Queues:      e.queues(),
		Encoding:    Encoding{e.choice("QUEEN_S3_FORMAT", "jsonl", "parquet"), e.choice("QUEEN_S3_COMPRESSION", "zstd", "gzip", "none")},
		TargetBytes: e.number("QUEEN_S3_TARGET_MB", 128, 1024) << 20,
		MaxWindow:   time.Duration(e.number("QUEEN_S3_MAX_WINDOW_MS", 300_000, 86_400_000)) * time.Millisecond,
		Poll:        time.Duration(e.number("QUEEN_S3_DISCOVERY_INTERVAL_MS", 2000, 60_000)) * time.Millisecond,
		SkipBacklog: e.choice("QUEEN_S3_START", "earliest", "latest") == "latest",
		Decrypt:     e.flag("REGENT_SINK_DECRYPT"),
	}
	if codec := e.choice("QUEEN_S3_PARQUET_CODEC", "zstd", "snappy"); c.Encoding.Format == "parquet" {
		c.Encoding.Compression = codec
	}
	e.choice("QUEEN_S3_LAYOUT", "merged")
	e.choice("QUEEN_S3_ALIGN", "hour")
	e.require(sinkName.MatchString(c.Name), "QUEEN_S3_SINK must be 1 to 64 letters, digits, dots, underscores or hyphens")
	e.require(!c.Decrypt || c.Destination.SSE != "", "REGENT_SINK_DECRYPT requires a bucket with QUEEN_S3_SSE")
	e.requireOneDestination()
	return c, e.err()
}

// DestinationFromEnv reads only the location of the archive. A dir that is not empty replaces the configured bucket or
// folder.
func DestinationFromEnv(getenv func(string) string, dir string) (Destination, error) {
	e := &environment{getenv: getenv}
	if dir == "" {
		e.requireOneDestination()
	}
	d := e.destination(cmp.Or(dir, e.text("REGENT_SINK_DIR")))
	return d, e.err()
}

// environment reads variables and collects their problems.
type environment struct {
	getenv   func(string) string
	problems []string
}

func (e *environment) requireOneDestination() {
	for _, name := range []string{"QUEEN_S3_ENDPOINT", "QUEEN_S3_BUCKET", "QUEEN_S3_SSE"} {
		e.require(e.text("REGENT_SINK_DIR") == "" || e.text(name) == "", "REGENT_SINK_DIR cannot be combined with %s", name)
	}
}

func (e *environment) destination(dir string) Destination {
	d := Destination{Dir: dir, Prefix: strings.Trim(cmp.Or(e.text("QUEEN_S3_PREFIX"), "queen"), "/")}
	e.require(fs.ValidPath(d.Prefix) && d.Prefix != "." && isName(d.Prefix), "QUEEN_S3_PREFIX must be a path such as queen or backups/prod")
	if dir != "" {
		return d
	}
	if e.text("QUEEN_S3_ENDPOINT") == "" && e.text("QUEEN_S3_BUCKET") == "" {
		e.require(false, "the archive has no destination: set REGENT_SINK_DIR, or QUEEN_S3_ENDPOINT and QUEEN_S3_BUCKET")
		return d
	}
	u, err := url.Parse(strings.TrimSuffix(e.text("QUEEN_S3_ENDPOINT"), "/"))
	e.require(err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Host != "" && u.String() == u.Scheme+"://"+u.Host,
		"QUEEN_S3_ENDPOINT must have the form https://HOST or http://HOST:PORT")
	d.Endpoint, d.Region, d.Bucket = u, e.required("QUEEN_S3_REGION"), e.text("QUEEN_S3_BUCKET")
	err = s3utils.CheckValidBucketName(d.Bucket)
	e.require(err == nil, "QUEEN_S3_BUCKET: %v", err)
	d.PathStyle = e.flag("QUEEN_S3_PATH_STYLE")
	if e.text("QUEEN_S3_SSE") != "" {
		d.SSE = e.choice("QUEEN_S3_SSE", "AES256", "aws:kms")
	}
	d.KMSKeyID = e.text("QUEEN_S3_SSE_KMS_KEY_ID")
	e.require(d.KMSKeyID == "" || d.SSE == "aws:kms", "QUEEN_S3_SSE_KMS_KEY_ID requires QUEEN_S3_SSE=aws:kms")
	e.credentials(&d)
	return d
}

func (e *environment) credentials(d *Destination) {
	if d.CredentialsFile = e.text("REGENT_SINK_CREDENTIALS_FILE"); d.CredentialsFile == "" {
		d.AccessKey, d.SecretKey = e.required("QUEEN_S3_ACCESS_KEY"), e.required("QUEEN_S3_SECRET_KEY")
		d.SessionToken = e.text("REGENT_SINK_SESSION_TOKEN")
		e.require(e.text("REGENT_SINK_PROFILE") == "", "REGENT_SINK_PROFILE requires REGENT_SINK_CREDENTIALS_FILE")
		return
	}
	for _, name := range []string{"QUEEN_S3_ACCESS_KEY", "QUEEN_S3_SECRET_KEY", "REGENT_SINK_SESSION_TOKEN"} {
		e.require(e.text(name) == "", "REGENT_SINK_CREDENTIALS_FILE cannot be combined with %s", name)
	}
	d.Profile = cmp.Or(e.text("REGENT_SINK_PROFILE"), "default")
	_, err := credentialsFile{d.CredentialsFile, d.Profile}.Retrieve()
	e.require(err == nil, "%v", err)
}

func (e *environment) queues() (names []string) {
	for name := range strings.SplitSeq(e.text("QUEEN_S3_QUEUES"), ",") {
		if name = strings.TrimSpace(name); name != "" {
			names = append(names, name)
		}
	}
	if slices.Equal(names, []string{"*"}) {
		return nil
	}
	invalid := func(name string) bool { return !isName(name) || strings.Contains(name, "*") }
	e.require(names != nil && !slices.ContainsFunc(names, invalid), "QUEEN_S3_QUEUES must be * alone, or queue names separated by commas")
	return names
}

func isName(s string) bool {
	return utf8.ValidString(s) && utf8.RuneCountInString(s) <= 255 && !strings.ContainsFunc(s, unicode.IsControl)
}

func (e *environment) text(name string) string { return strings.TrimSpace(e.getenv(name)) }

func (e *environment) required(name string) string {
	e.require(e.text(name) != "", "%s is not set", name)
	return e.text(name)
}

// choice returns one of values; the first is the default.
func (e *environment) choice(name string, values ...string) string {
	value, ok := input.Match(cmp.Or(e.text(name), values[0]), values...)
	e.require(ok, "%s must be %s", name, strings.Join(values, " or "))
	return value
}

func (e *environment) flag(name string) bool {
	value, err := input.Bool(cmp.Or(e.text(name), "false"))
	e.require(err == nil, "%s must be true or false", name)
	return value
}

func (e *environment) number(name string, unset, limit int64) int64 {
	if e.text(name) == "" {
		return unset
	}
	value, err := input.Int(e.text(name))
	e.require(err == nil && value >= 1 && value <= limit, "%s must be a whole number from 1 to %d", name, limit)
	return value
}

func (e *environment) require(ok bool, format string, args ...any) {
	if !ok {
		e.problems = append(e.problems, fmt.Sprintf(format, args...))
	}
}

func (e *environment) err() error {
	if e.problems == nil {
		return nil
	}
	return errors.New(strings.Join(e.problems, "; "))
}
