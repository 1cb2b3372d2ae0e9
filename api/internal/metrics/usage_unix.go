//go:build unix

package metrics

import (
	"bytes"
	"os"
	"runtime"
	"strconv"
	"syscall"
	"time"
)

// processUsage returns the resource usage of the process. Without /proc, it reports the memory of
// the Go runtime as resident memory.
func processUsage() (used usage) {
	var raw syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &raw) == nil {
		used.user, used.system = time.Duration(raw.Utime.Nano()), time.Duration(raw.Stime.Nano())
	}
	if text, err := os.ReadFile("/proc/self/statm"); err == nil {
		if fields := bytes.Fields(text); len(fields) > 1 {
			pages, _ := strconv.ParseInt(string(fields[1]), 10, 64)
			used.rss = pages * int64(os.Getpagesize())
		}
	}
	if used.rss == 0 {
		var mem runtime.MemStats
		runtime.ReadMemStats(&mem)
		used.rss = int64(mem.Sys)
	}
	return used
}
