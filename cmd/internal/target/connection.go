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
	"regent.local/regent/db/connect"
	"regent.local/regent/db/input"
)

// Connection identifies a server or database. DSN and Token are secrets and must not appear in
// errors.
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
	if err != nil { // a service without a home directory has no contexts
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
		return nil, fmt.Errorf("%s contains secrets and is accessible to other users: run chmod 600 %s", f.path, f.path)
	}
	dec := yaml.NewDecoder(file)
	dec.KnownFields(true)
	if err := dec.Decode(f); err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("%s cannot be read: expected the keys current and contexts, and url, dsn or token in each context", f.path)
	}
	if f.Contexts == nil {
		f.Contexts = map[string]Connection{}
	}
	return f, nil
}

// Save writes the file with mode 0600.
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

// ReplaceFile atomically writes a file with mode 0600.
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
	cmd.Flags().String("context", "", "context to use (default: REGENT_CONTEXT, else the current context)")
}

// namedContext returns the context given by --context. The name is empty if there is none.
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
	SetSource(cmd, fmt.Sprintf("context %q from --context", name))
	c, err = f.Find(name)
	return c, name, err
}

// currentContext returns the context in use. The name is empty if there is none.
func currentContext(cmd *cobra.Command) (c Connection, name string, err error) {
	f, err := LoadContexts()
	if err != nil {
		return c, "", err
	}
	if name = f.InUse(); name != "" {
		SetSource(cmd, fmt.Sprintf("context %q %s", name, map[bool]string{true: "from REGENT_CONTEXT", false: "in use"}[os.Getenv("REGENT_CONTEXT") != ""]))
		c, err = f.Find(name)
	}
	return c, name, err
}

// SourceAnnotation is the command annotation that records which setting selected the server.
const SourceAnnotation = "chosenBy"

// SetSource records which setting selected the server, for connection errors.
func SetSource(cmd *cobra.Command, what string) {
	if cmd.Annotations == nil {
		cmd.Annotations = map[string]string{}
	}
	cmd.Annotations[SourceAnnotation] = what
}

// InUse returns REGENT_CONTEXT, or else the file's current context.
func (f *ContextFile) InUse() string { return cmp.Or(os.Getenv("REGENT_CONTEXT"), f.Current) }

// RejectEmptyAddress rejects a --url or --dsn that is given and empty, as by a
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

// ResolveDatabase returns the DSN from the first of --dsn, --context, the environment, the current
// context and the PG_* defaults.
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

// NamedDatabase returns the DSN of the --context context, if given.
func NamedDatabase(cmd *cobra.Command) (string, error) {
	c, name, err := namedContext(cmd)
	return c.database(name, err)
}

// CurrentDatabase returns the DSN of the context in use, if any.
func CurrentDatabase(cmd *cobra.Command) (string, error) {
	c, name, err := currentContext(cmd)
	return c.database(name, err)
}

// database returns the context's DSN. A context without one is an error, not a reason to fall
// back.
func (c Connection) database(name string, err error) (string, error) {
	switch {
	case err != nil || name == "":
		return "", err
	case c.DSN == "":
		return "", fmt.Errorf("this command needs a database, and context %q has none (see \"regent context set --help\")", name)
	}
	return connect.CheckedDSN(databaseOfContext(name), c.DSN)
}

// databaseNamed reports whether the environment says where the database is.
func databaseNamed() bool {
	for _, name := range []string{"DATABASE_URL", "PG_HOST", "PG_PORT", "PG_USER", "PG_PASSWORD", "PG_DATABASE", "PG_DB"} {
		if value := os.Getenv(name); value != "" && !input.IsServiceLink(value) {
			return true
		}
	}
	return false
}

// RedactDSN returns the address in dsn without secrets.
func RedactDSN(dsn string) string {
	if dsn == "" {
		return ""
	}
	config, err := connect.Parse(dsn, connect.Options{})
	if err != nil || connect.CheckDSN("", dsn) != nil {
		return "(invalid connection string)"
	}
	return DatabaseAddress(&config.ConnConfig.Config)
}

// DatabaseAddress formats config as a URL without secrets.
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

// RedactURL hides the password in address.
func RedactURL(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return "(no address)"
	}
	return u.Redacted()
}

// Check validates the connection without quoting it.
func (c Connection) Check() error {
	u, err := url.Parse(c.URL)
	switch {
	case c.URL == "" && c.DSN == "":
		return errors.New("a context needs an address (--url) or a database (--dsn)")
	case c.URL != "" && (err != nil || u.Host == "" || (u.Scheme != "http" && u.Scheme != "https")):
		return fmt.Errorf("--url is not an address like %s", DefaultURL)
	case strings.ContainsFunc(c.Token, term.IsControl):
		return errors.New("--token contains a control character")
	case c.DSN == "":
		return nil
	}
	return connect.CheckDSN("--dsn", c.DSN)
}
