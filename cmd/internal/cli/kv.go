package cli

import (
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
)

func newKVCmd() *cobra.Command {
	return parentCmd("kv", "Read and write the key-value store",
		newKVGetCmd(), newKVPutCmd(), newKVIncrCmd(), newKVDeleteCmd(), newKVListCmd(), newKVNamespacesCmd())
}

// kvCall holds the flags of a command that executes one operation on NAMESPACE KEY.
type kvCall struct {
	remote target.Flags
	format term.Format
	op     client.KVOperation
	ttl    term.DurationFlag
	expect int64
}

// command completes cmd. prepare, if not nil, runs before the operation and may change it.
func (k *kvCall) command(op string, cmd *cobra.Command, prepare func(cmd *cobra.Command, args []string) error) *cobra.Command {
	k.op.Op = op
	cmd.PreRunE, cmd.RunE = prepare, k.run
	k.remote.AddFlags(cmd, queryRetryFor)
	k.format.AddFlag(cmd)
	return cmd
}

func (k *kvCall) run(cmd *cobra.Command, args []string) error {
	k.op.Namespace, k.op.Key, k.op.Forever = args[0], args[1], !cmd.Flags().Changed("ttl")
	if !utf8.ValidString(k.op.Key) {
		return errors.New("KEY is not valid UTF-8")
	}
	if ttl := time.Duration(k.ttl); !k.op.Forever {
		if ttl < time.Second || ttl%time.Second != 0 {
			return errors.New("--ttl must be a whole number of seconds, at least 1s")
		}
		k.op.TTLSeconds = new(int64(ttl / time.Second))
	}
	if cmd.Flags().Changed("expect") {
		k.op.Expect = &k.expect
		k.op.Forever = k.op.Forever && k.expect == 0 // so that the server refuses to remove a time to live
	}
	c, err := client.Open(cmd.Context(), cmd, &k.remote)
	if err != nil {
		return err
	}
	defer c.Close()
	r, err := c.ApplyKV(cmd.Context(), k.op)
	switch {
	case err != nil:
		return term.WithCode(term.ExitCode(err), singleOperationError{err})
	case r.Version == nil, r.Reason == "absent" && k.op.Expect == nil:
		return term.NothingToDo("there is no key %q in namespace %s", k.op.Key, k.op.Namespace)
	}
	if err := k.format.Print(cmd, r, func() term.Table { return kvResultTable(r) }); err != nil || r.Reason == "" {
		return err
	}
	return term.WithCode(term.ExitCheck, errors.New("not applied: "+kvReasons[r.Reason]))
}

// singleOperationError omits the position of the operation, which means nothing on a command line.
type singleOperationError struct{ error }

func (e singleOperationError) Error() string {
	return strings.Replace(e.error.Error(), "operations[0].", "", 1)
}

func (e singleOperationError) Unwrap() error { return e.error }

var kvReasons = map[string]string{
	"exists": "the key exists", "absent": "the key does not exist", "version": "the key has another version",
	"limit": "the result would be outside --min and --max", "type": "the value is not a number",
}

func kvResultTable(r wire.KVResult) term.Table {
	t := term.Table{Rows: [][]string{{"value", string(r.Value)}, {"version", fmt.Sprint(*r.Version)}}}
	if r.UpdatedAt != nil {
		t.Rows = append(t.Rows, []string{"updated", r.UpdatedAt.Format(time.RFC3339)}, []string{"expires", kvExpiry(r.ExpiresAt)})
	}
	return t
}

func kvExpiry(at *time.Time) string {
	if at == nil {
		return "never"
	}
	return at.Format(time.RFC3339)
}

func newKVGetCmd() *cobra.Command {
	return new(kvCall).command("get", &cobra.Command{
		Use:   "get NAMESPACE KEY",
		Short: "Show the value of a key",
		Long:  "Get prints a value with its version. It exits with 4 if the key does not exist.",
		Args:  cobra.ExactArgs(2),
	}, nil)
}

func newKVPutCmd() *cobra.Command {
	var k kvCall
	var ifAbsent bool
	cmd := k.command("put", &cobra.Command{
		Use:   "put NAMESPACE KEY VALUE",
		Short: "Store a JSON value under a key",
		Long: `Put replaces a key's value and expiry. VALUE is JSON, or - for standard input.
If --if-absent or --expect fails, it prints the current value and exits with 5.`,
		Example: `  regent kv put flags checkout '{"enabled": true}'
  regent kv put locks nightly '"host-a"' --if-absent --ttl 10m`,
		Args: cobra.ExactArgs(3),
	}, func(cmd *cobra.Command, args []string) (err error) {
		if ifAbsent {
			k.op.Op = "putIfAbsent"
		}
		k.op.Value, err = readValue(cmd, "VALUE", args[2:])
		return err
	})
	cmd.Flags().Var(&k.ttl, "ttl", "expire after this time (default: never)")
	cmd.Flags().Int64Var(&k.expect, "expect", 0, "store only if the key has this version")
	cmd.Flags().BoolVar(&ifAbsent, "if-absent", false, "store only if the key does not exist")
	cmd.MarkFlagsMutuallyExclusive("expect", "if-absent")
	return cmd
}

// decimalFlag is a number that keeps all its digits.
type decimalFlag json.Number

func (f *decimalFlag) Set(s string) error {
	if v := jsontext.Value(s); !v.IsValid() || v.Kind() != '0' {
		return errors.New("must be a number such as 5, -1 or 0.25")
	}
	*f = decimalFlag(strings.TrimSpace(s))
	return nil
}

func (f *decimalFlag) String() string { return string(*f) }
func (f *decimalFlag) Type() string   { return "number" }

func newKVIncrCmd() *cobra.Command {
	k := kvCall{op: client.KVOperation{Delta: "1"}}
	cmd := k.command("incr", &cobra.Command{
		Use:   "incr NAMESPACE KEY",
		Short: "Add to a counter",
		Long: `Incr adds to a number; a new key starts at 0. It changes nothing and exits with 5
if the result would be outside --min and --max, or the value is not a number.`,
		Example: "  regent kv incr logins alice --max 5 --ttl 1m",
		Args:    cobra.ExactArgs(2),
	}, nil)
	cmd.Flags().Var((*decimalFlag)(&k.op.Delta), "delta", "number to add")
	cmd.Flags().Var((*decimalFlag)(&k.op.Min), "min", "smallest allowed result")
	cmd.Flags().Var((*decimalFlag)(&k.op.Max), "max", "largest allowed result")
	cmd.Flags().Var(&k.ttl, "ttl", "a new key expires after this time (default: never)")
	return cmd
}

func newKVDeleteCmd() *cobra.Command {
	var k kvCall
	var dryRun, yes bool
	cmd := k.command("delete", &cobra.Command{
		Use:   "delete NAMESPACE KEY",
		Short: "Delete a key",
		Long: `Delete removes a key and prints its value. It exits with 4 if the key does not
exist, and with 5 if --expect fails. Requires --yes.`,
		Args: cobra.ExactArgs(2),
	}, func(_ *cobra.Command, args []string) error {
		if dryRun {
			k.op.Op = "get"
		} else if !yes {
			return fmt.Errorf("this would delete key %q; use --yes to confirm", args[1])
		}
		return nil
	})
	cmd.Flags().Int64Var(&k.expect, "expect", 0, "delete only if the key has this version")
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "show the current value and change nothing")
	cmd.Flags().BoolVar(&yes, "yes", false, "confirm the deletion")
	return cmd
}
