// Command regent is Regent's server and command-line client. The commands are
// defined in package cli.
package main

import (
	"context"
	"os"

	"regent.local/regent/cmd/internal/cli"
)

// Set by the linker: -X main.version=1.2.3 -X main.commit=abc.
var version, commit string

func main() {
	cli.Version, cli.Commit = version, commit
	os.Exit(cli.Run(context.Background(), os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
}
