package cli

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"
)

const referenceWidth = 110

var update = flag.Bool("update", false, "rewrite docs/reference/cli.md")

// TestReference checks that the CLI reference matches the command tree.
//
//test:quick
func TestReference(t *testing.T) {
	const path = "../../../docs/reference/cli.md"
	root := newRootCmd()
	list, _, err := root.Find([]string{"queue", "list"})
	require.NoError(t, err)
	got := reference(root, list.LocalFlags())
	if *update {
		require.NoError(t, os.WriteFile(path, []byte(got), 0o644))
	}
	want, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, string(want), got, "run make generate")
}

// reference renders the help of every command as one Markdown page, which describes the common flags only once.
func reference(root *cobra.Command, common *pflag.FlagSet) string {
	var page strings.Builder
	page.WriteString("# CLI reference\n\n<!-- Generated from cmd/internal/cli by make generate. Do not edit. -->\n\n")
	fmt.Fprintf(&page, "%s\n\nEvery command accepts `--help`. `regent completion --help` explains shell completion.\n\n", root.Long)
	page.WriteString("| Command | Purpose |\n|---|---|\n")
	for _, cmd := range root.Commands() {
		fmt.Fprintf(&page, "| [`%s`](#regent-%[1]s) | %s |\n", cmd.Name(), cmd.Short)
	}
	page.WriteString("\n## Common flags\n\nEach command below names those of these flags that it accepts.\n")
	fmt.Fprintf(&page, "\n```text\n%s```\n", common.FlagUsagesWrapped(referenceWidth))
	writeSections(&page, root, common, "##")
	return page.String()
}

// flagUsages describes a command's own flags, and names those that it has with the common meaning and default.
func flagUsages(cmd *cobra.Command, common *pflag.FlagSet) (own, shared string) {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	var names []string
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if c := common.Lookup(f.Name); c != nil && c.Usage == f.Usage && c.DefValue == f.DefValue {
			names = append(names, "--"+f.Name)
		} else {
			flags.AddFlag(f)
		}
	})
	if len(names) > 0 {
		shared = "Common flags: " + strings.Join(names, ", ")
	}
	return flags.FlagUsagesWrapped(referenceWidth), shared
}

func writeSections(page *strings.Builder, parent *cobra.Command, common *pflag.FlagSet, heading string) {
	for _, cmd := range parent.Commands() {
		if cmd.Hidden {
			continue
		}
		fmt.Fprintf(page, "\n%s %s\n\n%s.\n", heading, cmd.CommandPath(), cmd.Short)
		if cmd.Long != "" || cmd.HasLocalFlags() {
			fmt.Fprintf(page, "\n```text\n%s\n", cmd.UseLine())
			own, shared := flagUsages(cmd, common)
			for _, part := range []string{cmd.Long, own, shared} {
				if part != "" {
					fmt.Fprintf(page, "\n%s\n", strings.TrimRight(part, "\n"))
				}
			}
			page.WriteString("```\n")
		}
		if cmd.Example != "" {
			fmt.Fprintf(page, "\n```sh%s\n```\n", strings.ReplaceAll("\n"+cmd.Example, "\n  ", "\n"))
		}
		writeSections(page, cmd, common, heading+"#")
	}
}
