//go:build !unix

package metrics

import "runtime"

// processUsage returns the memory of the Go runtime and no CPU time.
func processUsage() usage {
	var mem runtime.MemStats
	runtime.ReadMemStats(&mem)
	return usage{rss: int64(mem.Sys)}
}
