package regent

import (
	"errors"
	"log/slog"
	"net/http"
	"regexp"
	"strings"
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

// warnOfSkippedRules logs what the server says about messages that lack the options of their queue's task.
func warnOfSkippedRules(r *http.Response) {
	for _, warning := range r.Header["Regent-Warning"] {
		if strings.Contains(warning, "belongs to a task") {
			warnOnce(warning)
		}
	}
}

// checkUnit returns an error for a duration that was probably meant as a number of seconds or milliseconds.
func checkUnit(option string, d time.Duration) error {
	if d > 0 && d < time.Millisecond {
		return errors.New(option + " is less than a millisecond; a time.Duration counts nanoseconds, so give it a unit, as in 300 * time.Second")
	}
	return nil
}

// chosenPartition matches the names of the partitions for jobs without a key.
var chosenPartition = regexp.MustCompile(`^Default((-high|-low)?-[0-9]{1,4})?$`)

// warnOfChosenPartition logs a key whose jobs would be spread over several partitions, or share one with other jobs.
func warnOfChosenPartition(option, key string) {
	if chosenPartition.MatchString(key) {
		warnOnce(`the key "` + key + `" from ` + option + ` names a partition that Regent itself chooses, so the limits and order of a key may not hold for it; give all keys a prefix`)
	}
}
