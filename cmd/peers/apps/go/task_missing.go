//go:build notasks

package main

import "errors"

// newTask stands in for that of task.go when .tools/build/bench builds with a client from before tasks.
func newTask(config) (client, error) {
	return nil, errors.New("this version of Regent has no tasks")
}
