package regent

import "time"

// SetStallTime changes the stallTime of a worker.
func SetStallTime(w *Worker, d time.Duration) { w.stallTime = d }

// ShareInterval is how long leasing ahead relies on a read of the controls.
const ShareInterval = shareInterval
