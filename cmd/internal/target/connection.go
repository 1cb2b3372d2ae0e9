package target

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/spf13/cobra"
	"go.yaml.in/yaml/v3"

	"regent.local/regent/cmd/internal/term"
)

// Connection is a named way to a Regent. An error about one never quotes it: its
// dsn and its token are secrets.
type Connection struct {
	URL   string `yaml:"url,omitempty"`
	DSN   string `yaml:"dsn,omitempty"`
	Token string `yaml:"token,omitempty"`
}

// ContextFile holds the user's contexts.
type ContextFile struct {
	path     string
	Current  string                `yaml:"current,omitempty"`
	Contexts map[string]Connection `yaml:"contexts"`
}

// LoadContexts reads the user's file; a missing one is empty.
func LoadContexts() (*ContextFile, error) {
	f := &ContextFile{Contexts: map[string]Connection{}}
	folder, err := os.UserConfigDir()
	if err != nil { // a service without a home folder has no contexts
		return f, nil
	}
	f.path = filepath.Join(folder, "regent", "config.yaml")
	file, err := os.Open(f.path)
	if errors.Is(err, fs.ErrNotExist) {
		return f, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read contexts: %w", err)
	}
	defer file.Close()
	st, err := file.Stat()
	if err != nil {
		return nil, fmt.Errorf("read contexts: %w", err)
	}
	if runtime.GOOS != "windows" && st.Mode().Perm()&0o077 != 0 {
		return nil, fmt.Errorf("%s holds secrets and is open to others: run chmod 600 %s", f.path, f.path)
	}
	dec := yaml.NewDecoder(file)
	dec.KnownFields(true)
	if err := dec.Decode(f); err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("%s cannot be read: it should have current, and contexts by name, each with url, dsn and token", f.path)
	}
	if f.Contexts == nil {
		f.Contexts = map[string]Connection{}
	}
	return f, nil
}

// Save writes the file, for its user only.
func (f *ContextFile) Save() error {
	if f.path == "" {
		_, err := os.UserConfigDir()
		return fmt.Errorf("save contexts: %w", err)
	}
	text, err := yaml.Marshal(f)
	if err != nil {
		return fmt.Errorf("save contexts: %w", err)
	}
	if err := os.MkdirAll(filepath.Dir(f.path), 0o700); err != nil {
		return fmt.Errorf("save contexts: %w", err)
	}
	if err := ReplaceFile(f.path, text); err != nil {
		return fmt.Errorf("save contexts: %w", err)
	}
	return nil
}

// ReplaceFile puts a file that only its owner reads at path, whole or not at all.
func ReplaceFile(path string, text []byte) error {
	if real, err := filepath.EvalSymlinks(path); err == nil {
		path = real
	}
	tmp, err := os.CreateTemp(filepath.Dir(path), filepath.Base(path)+".*")
	if err != nil {
		return err
	}
	_, err = tmp.Write(text)
	err = errors.Join(err, tmp.Sync(), tmp.Close())
	if err == nil {
		err = os.Rename(tmp.Name(), path)
	}
	if err != nil {
		_ = os.Remove(tmp.Name())
	}
	return err
}

// Find returns a context by its name.
func (f *ContextFile) Find(name string) (Connection, error) {
	c, ok := f.Contexts[name]
	if !ok {
		return c, fmt.Errorf("there is no context %q (see \"regent context list\")", name)
	}
	return c, nil
}

// ContextFlag declares --context, which chooses a context for one command.
func ContextFlag(cmd *cobra.Command) {
	cmd.Flags().String("context", "", "use this context (default: REGENT_CONTEXT, else what \"regent context use\" chose)")
}

// namedContext is the one that --context names, with its name; no name when there
// is none.
func namedContext(cmd *cobra.Command) (c Connection, name string, err error) {
	flag := cmd.Flags().Lookup("context")
	if flag == nil || !flag.Changed {
		return c, "", nil
	}
	f, err := LoadContexts()
	if err != nil {
		return c, "", err
	}
	name = flag.Value.String()
	SetSource(cmd, fmt.Sprintf("context %q of --context", name))
	c, err = f.Find(name)
	return c, name, err
}

// currentContext is the one in use, by the environment or the file, with its name;
// no name when there is none.
func currentContext(cmd *cobra.Command) (c Connection, name string, err error) {
	f, err := LoadContexts()
	if err != nil {
		return c, "", err
	}
	if name = f.InUse(); name != "" {
		SetSource(cmd, fmt.Sprintf("context %q %s", name, map[bool]string{true: "of REGENT_CONTEXT", false: "in use"}[os.Getenv("REGENT_CONTEXT") != ""]))
		c, err = f.Find(name)
	}
	return c, name, err
}

// SourceAnnotation is the annotation of a command that says what chose where it goes, for
// the errors of a connection.
const SourceAnnotation = "chosenBy"

func SetSource(cmd *cobra.Command, what string) {
	if cmd.Annotations == nil {
		cmd.Annotations = map[string]string{}
	}
	cmd.Annotations[SourceAnnotation] = what
}

// InUse is the name that the environment or else the file chose.
func (f *ContextFile) InUse() string { return cmp.Or(os.Getenv("REGENT_CONTEXT"), f.Current) }

// RejectEmptyAddress refuses a --url or --dsn that is given and empty, as by a
// variable that is not set: the command would go elsewhere. For "context set" an
// empty value takes something away.
func RejectEmptyAddress(cmd *cobra.Command) error {
	if cmd.HasParent() && cmd.Parent().Name() == "context" {
		return nil
	}
	for _, name := range []string{"url", "dsn"} {
		if f := cmd.Flags().Lookup(name); f != nil && f.Changed && strings.TrimSpace(f.Value.String()) == "" {
			return fmt.Errorf("--%s is empty", name)
		}
	}
	return nil
}

// databaseOfContext is how errors name the database of a context.
func databaseOfContext(name string) string { return fmt.Sprintf("the database of context %q", name) }

// ResolveDatabase decides which database a command of a person talks to: --dsn, else
// --context, else the environment, else the current context, else the defaults of
// the PG_* variables.
func ResolveDatabase(cmd *cobra.Command, flag string) (string, error) {
	dsn, err := NamedDatabase(cmd)
	if err == nil && dsn == "" && flag == "" && !databaseNamed() {
		dsn, err = CurrentDatabase(cmd)
	}
	if err != nil || dsn != "" {
		return dsn, err
	}
	return DatabaseURL(cmd, flag)
}

// NamedDatabase is that of the context that --context names, if it does.
func NamedDatabase(cmd *cobra.Command) (string, error) {
	c, name, err := namedContext(cmd)
	return c.database(name, err)
}

// CurrentDatabase is that of the context in use, if one is.
func CurrentDatabase(cmd *cobra.Command) (string, error) {
	c, name, err := currentContext(cmd)
	return c.database(name, err)
}

// database is the context's, which a command needs that works there alone: to go
// anywhere else is not what the context says.
func (c Connection) database(name string, err error) (string, error) {
	switch {
	case err != nil || name == "":
		return "", err
	case c.DSN == "":
		return "", fmt.Errorf("this command works in the database, and context %q has none (see \"regent context set --help\")", name)
	}
	return CheckedDSN(databaseOfContext(name), c.DSN)
}

// databaseNamed reports whether the environment says where the database is.
func databaseNamed() bool {
	for _, name := range []string{"DATABASE_URL", "PG_HOST", "PG_PORT", "PG_USER", "PG_PASSWORD", "PG_DATABASE", "PG_DB"} {
		if os.Getenv(name) != "" {
			return true
		}
	}
	return false
}

// RedactDSN is where a connection string leads, without its secrets.
func RedactDSN(dsn string) string {
	if dsn == "" {
		return ""
	}
	config, err := pgconn.ParseConfig(dsn)
	if err != nil || CheckDSN("", dsn) != nil {
		return "(no connection string)"
	}
	return DatabaseAddress(config)
}

// DatabaseAddress is the address of a database, without secrets.
func DatabaseAddress(config *pgconn.Config) string {
	u := url.URL{Scheme: "postgres", User: url.User(config.User), Path: "/" + config.Database}
	port := strconv.Itoa(int(config.Port))
	if filepath.IsAbs(config.Host) {
		u.RawQuery = url.Values{"host": {config.Host}, "port": {port}}.Encode()
	} else {
		u.Host = net.JoinHostPort(config.Host, port)
	}
	return u.String()
}

// RedactURL is an address without a password.
func RedactURL(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return "(no address)"
	}
	return u.Redacted()
}

// Check refuses what no command could use, without quoting it.
func (c Connection) Check() error {
	u, err := url.Parse(c.URL)
	switch {
	case c.URL == "" && c.DSN == "":
		return errors.New("a context needs an address (--url) or a database (--dsn)")
	case c.URL != "" && (err != nil || u.Host == "" || (u.Scheme != "http" && u.Scheme != "https")):
		return fmt.Errorf("--url is not an address like %s", DefaultURL)
	case strings.ContainsFunc(c.Token, term.IsControl):
		return errors.New("--token holds a control character")
	case c.DSN == "":
		return nil
	}
	return CheckDSN("--dsn", c.DSN)
}
