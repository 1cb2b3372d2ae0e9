package cli

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
)

func newContextCmd() *cobra.Command {
	cmd := parentCmd("context", "Manage saved connections",
		newContextListCmd(), newContextShowCmd(), newContextSetCmd(), newContextUseCmd(), newContextDeleteCmd())
	cmd.Long = `A context is a named connection: a server URL with its token, a database, or
both. Contexts are stored in regent/config.yaml in your configuration directory
($XDG_CONFIG_HOME, else ~/.config), readable only by you.

A command uses the first of these that is set:

  1. --url or --dsn
  2. --context
  3. REGENT_URL (for database commands, DATABASE_URL or the PG_* variables)
  4. REGENT_CONTEXT
  5. the context selected with "regent context use"

REGENT_TOKEN overrides a context's token unless --context is given. If a context
has both a URL and a database, only commands that need a database use the
latter. The serve, dev and bench commands ignore contexts.`
	return cmd
}

// contextView is a context without its secrets.
type contextView struct {
	Name     string `json:"name"`
	Current  bool   `json:"current"`
	URL      string `json:"url"`
	DSN      string `json:"dsn"` // without its password
	HasToken bool   `json:"hasToken"`
}

func viewContext(f *target.ContextFile, name string) contextView {
	c := f.Contexts[name]
	return contextView{Name: name, Current: name == f.InUse(), URL: target.RedactURL(c.URL), DSN: target.RedactDSN(c.DSN), HasToken: c.Token != ""}
}

func contextTable(all ...contextView) term.Table {
	t := term.Table{Header: []string{"NAME", "CURRENT", "URL", "DATABASE", "TOKEN"}}
	yes := map[bool]string{true: "yes", false: "no"}
	for _, c := range all {
		t.Rows = append(t.Rows, []string{c.Name, yes[c.Current], c.URL, c.DSN, yes[c.HasToken]})
	}
	return t
}

func newContextListCmd() *cobra.Command {
	var format term.Format
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List contexts, without their secrets",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			f, err := target.LoadContexts()
			if err != nil {
				return err
			}
			all := []contextView{}
			for _, name := range slices.Sorted(maps.Keys(f.Contexts)) {
				all = append(all, viewContext(f, name))
			}
			return format.PrintList(cmd, all, term.Items(all), func() term.Table { return contextTable(all...) })
		},
	}
	format.AddFlag(cmd)
	return cmd
}

func newContextShowCmd() *cobra.Command {
	var format term.Format
	cmd := &cobra.Command{
		Use:   "show [NAME]",
		Short: "Show a context, or the one in use, without its secrets",
		Args:  cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			f, err := target.LoadContexts()
			if err != nil {
				return err
			}
			name := firstOf(args)
			if len(args) == 0 {
				name = f.InUse()
			}
			if name == "" && len(args) == 0 {
				return errors.New("no context is in use: choose one with \"regent context use NAME\"")
			}
			if _, err := f.Find(name); err != nil {
				return err
			}
			return format.Print(cmd, viewContext(f, name), func() term.Table { return contextTable(viewContext(f, name)) })
		},
	}
	format.AddFlag(cmd)
	return cmd
}

type contextFlags struct {
	url, dsn, token string
	format          term.Format
}

func newContextSetCmd() *cobra.Command {
	var flags contextFlags
	cmd := &cobra.Command{
		Use:   "set NAME",
		Short: "Create or update a context",
		Long: `Set changes only the given fields; an empty value clears a field. Changing --url
without --token removes the old token.

Pass - as --dsn or --token to read the value from standard input, which keeps it
out of process lists and shell history.`,
		Example: `  regent context set prod --url https://regent.example --token - < token.txt
  regent context set local --dsn "$(cat .regent/dsn)"`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return setContext(cmd, &flags, args[0]) },
	}
	cmd.Flags().StringVar(&flags.url, "url", "", "address of the HTTP API")
	cmd.Flags().StringVar(&flags.dsn, "dsn", "", "PostgreSQL connection string, or -")
	cmd.Flags().StringVar(&flags.token, "token", "", "bearer token for the HTTP API, or -")
	cmd.MarkFlagsOneRequired("url", "dsn", "token")
	flags.format.AddFlag(cmd)
	return cmd
}

// contextNames are the names that need no quotes anywhere.
var contextNames = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$`)

func setContext(cmd *cobra.Command, flags *contextFlags, name string) error {
	if !contextNames.MatchString(name) {
		return fmt.Errorf("context %q: want at most 64 letters, digits, dots, underscores and hyphens", name)
	}
	if err := flags.readSecrets(cmd.InOrStdin()); err != nil {
		return err
	}
	f, err := target.LoadContexts()
	if err != nil {
		return err
	}
	c := f.Contexts[name]
	given := cmd.Flags().Changed
	if given("url") && flags.url != c.URL && c.Token != "" && !given("token") {
		c.Token = ""
		fmt.Fprintln(cmd.ErrOrStderr(), "regent: the token of the old address is dropped")
	}
	for flag, into := range map[string]struct{ from, to *string }{
		"url": {&flags.url, &c.URL}, "dsn": {&flags.dsn, &c.DSN}, "token": {&flags.token, &c.Token}} {
		if given(flag) {
			*into.to = *into.from
		}
	}
	if err := c.Check(); err != nil {
		return err
	}
	f.Contexts[name] = c
	if err := f.Save(); err != nil {
		return err
	}
	return flags.format.Print(cmd, viewContext(f, name), func() term.Table { return contextTable(viewContext(f, name)) })
}

func (flags *contextFlags) readSecrets(in io.Reader) error {
	if flags.dsn == "-" && flags.token == "-" {
		return errors.New("--dsn and --token cannot both be read from standard input")
	}
	for _, value := range []*string{&flags.dsn, &flags.token} {
		if *value != "-" {
			continue
		}
		text, err := bufio.NewReader(in).ReadString('\n')
		if *value = strings.TrimSpace(strings.TrimPrefix(text, "\ufeff")); *value == "" {
			return errors.Join(errors.New("standard input is empty"), ignoreEOF(err))
		}
	}
	return nil
}

func ignoreEOF(err error) error {
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

func newContextUseCmd() *cobra.Command {
	var format term.Format
	cmd := &cobra.Command{
		Use:   "use NAME",
		Short: "Select the default context",
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			f, err := target.LoadContexts()
			if err != nil {
				return err
			}
			if _, err := f.Find(args[0]); err != nil {
				return err
			}
			f.Current = args[0]
			if err := f.Save(); err != nil {
				return err
			}
			return format.Print(cmd, viewContext(f, args[0]), func() term.Table { return contextTable(viewContext(f, args[0])) })
		},
	}
	format.AddFlag(cmd)
	return cmd
}

func newContextDeleteCmd() *cobra.Command {
	var format term.Format
	var dryRun, yes bool
	cmd := &cobra.Command{
		Use:   "delete NAME",
		Short: "Delete a context",
		Long: `Delete removes a context and its token. If it was the default, no context is
selected afterwards. Requires --yes; --dry-run previews the change.`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			f, err := target.LoadContexts()
			if err != nil {
				return err
			}
			if _, err := f.Find(args[0]); err != nil {
				return term.NothingToDo("%w, nothing was deleted", err)
			}
			gone := viewContext(f, args[0])
			if !dryRun && !yes {
				return fmt.Errorf("this would delete context %q; use --yes to confirm", gone.Name)
			}
			if !dryRun {
				delete(f.Contexts, gone.Name)
				if f.Current == gone.Name {
					f.Current = ""
				}
				if err := f.Save(); err != nil {
					return err
				}
			}
			return format.Print(cmd, gone, func() term.Table { return contextTable(gone) })
		},
	}
	format.AddFlag(cmd)
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "show the context and change nothing")
	cmd.Flags().BoolVar(&yes, "yes", false, "confirm the deletion")
	return cmd
}
