// Command postgresql finds or installs PostgreSQL as "regent dev" does, and prints the directory of its programs.
// It does nothing if REGENT_TEST_DSN names a server for the tests.
package main

import (
	"context"
	"fmt"
	"os"

	"regent.local/regent/db/internal/pgbin"
)

func main() {
	if os.Getenv("REGENT_TEST_DSN") != "" {
		return
	}
	dir, err := pgbin.Ensure(context.Background(), "", os.Stderr)
	if err != nil {
		fmt.Fprintln(os.Stderr, "regent:", err)
		os.Exit(1)
	}
	fmt.Println(dir)
}
