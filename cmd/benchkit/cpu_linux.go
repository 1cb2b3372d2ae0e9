package benchkit

import (
	"fmt"

	"golang.org/x/sys/unix"
)

// ProcessSeconds is the CPU time that a process of this machine has used so far. It needs Linux.
func ProcessSeconds(pid int) (float64, error) {
	// This is the clock id that clock_getcpuclockid(3) returns. /proc/PID/stat counts in steps of 10 ms, which is
	// too coarse for a short run at a low rate.
	clock := int32(^pid<<3 | 2)
	var used unix.Timespec
	if err := unix.ClockGettime(clock, &used); err != nil {
		return 0, fmt.Errorf("read the CPU time of process %d: %w", pid, err)
	}
	return float64(used.Nano()) / 1e9, nil
}
