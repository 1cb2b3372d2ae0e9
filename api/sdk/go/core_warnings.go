package regent

import (
	"errors"
	"log/slog"
	"sync"
	"time"
)

const maxRememberedWarnings = 1000

// warned has the warnings that this process has logged.
var warned struct {
	sync.Mutex
	texts map[string]bool
}

// warnOnce logs a warning about a call that the program may repeat often.
func warnOnce(warning string) {
	warned.Lock()
	if warned.texts == nil || len(warned.texts) > maxRememberedWarnings {
		warned.texts = map[string]bool{}
	}
	known := warned.texts[warning]
	warned.texts[warning] = true
	warned.Unlock()
	if !known {
		slog.Warn("regent: " + warning)
	}
}

// checkUnit returns an error for a duration that was probably meant as a number of seconds or milliseconds.
func checkUnit(option string, d time.Duration) error {
	if d > 0 && d < time.Millisecond {
		return errors.New(option + " is less than a millisecond; a time.Duration counts nanoseconds, so give it a unit, as in 300 * time.Second")
	}
	return nil
}
