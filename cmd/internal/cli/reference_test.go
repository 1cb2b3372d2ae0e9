package cli

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"
)

var update = flag.Bool("update", false, "rewrite docs/cli-reference.md")

// TestReference checks that the CLI reference matches the command tree.
func TestReference(t *testing.T) {
	const path = "../../../docs/cli-reference.md"
	got := reference(newRootCmd())
	if *update {
		require.NoError(t, os.WriteFile(path, []byte(got), 0o644))
	}
	want, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, string(want), got, "run make generate")
}

// reference renders the help of every command as one Markdown page.
func reference(root *cobra.Command) string {
	var page strings.Builder
	page.WriteString("# CLI reference\n\n<!-- Generated from cmd/internal/cli by make generate. Do not edit. -->\n\n")
	fmt.Fprintf(&page, "%s\n\nEvery command accepts `--help`. `regent completion --help` explains shell completion.\n\n", root.Long)
	page.WriteString("| Command | Purpose |\n|---|---|\n")
	for _, cmd := range root.Commands() {
		fmt.Fprintf(&page, "| [`%s`](#regent-%[1]s) | %s |\n", cmd.Name(), cmd.Short)
	}
	writeSections(&page, root, "##")
	return page.String()
}

func writeSections(page *strings.Builder, parent *cobra.Command, heading string) {
	for _, cmd := range parent.Commands() {
		if cmd.Hidden {
			continue
		}
		fmt.Fprintf(page, "\n%s %s\n\n%s.\n", heading, cmd.CommandPath(), cmd.Short)
		if cmd.Long != "" || cmd.HasLocalFlags() {
			fmt.Fprintf(page, "\n```text\n%s\n", cmd.UseLine())
			for _, part := range []string{cmd.Long, cmd.LocalFlags().FlagUsagesWrapped(110)} {
				if part != "" {
					fmt.Fprintf(page, "\n%s\n", strings.TrimRight(part, "\n"))
				}
			}
			page.WriteString("```\n")
		}
		if cmd.Example != "" {
			fmt.Fprintf(page, "\n```sh%s\n```\n", strings.ReplaceAll("\n"+cmd.Example, "\n  ", "\n"))
		}
		writeSections(page, cmd, heading+"#")
	}
}
