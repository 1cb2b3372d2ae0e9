//go:build !linux

package benchkit

import "errors"

// ProcessSeconds is the CPU time that a process of this machine has used so far. It needs Linux.
func ProcessSeconds(int) (float64, error) {
	return 0, errors.New("the CPU time of a process can be read only on Linux")
}
