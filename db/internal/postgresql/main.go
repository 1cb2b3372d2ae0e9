// Command postgresql finds or installs PostgreSQL as "regent dev" does, and prints the directory of its programs.
// It does nothing if REGENT_TEST_DSN names a server for the tests.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"regent.local/regent/db/internal/pgbin"
)

func main() {
	if os.Getenv("REGENT_TEST_DSN") != "" {
		return
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	dir, err := pgbin.Ensure(ctx, "", 0, os.Stderr)
	if err == nil {
		_, err = pgbin.Major(ctx, dir)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "regent:", err)
		os.Exit(1)
	}
	fmt.Println(dir)
}
