package kafka

import (
	"sync/atomic"
	"time"

	"regent.local/regent/api/internal/admission"
)

// memory has a share for each stage of a request. A stage waits for its share and is never refused, so a connection
// whose request waits is not read. A request takes the shares in this order, and so no two wait for each other.
type memory struct {
	frames    *admission.Share // requests as they were read, until they are answered
	decoded   *admission.Share // their fields, until they are answered
	batches   *admission.Share // expanded record batches, until their call has ended
	responses *admission.Share // the records of Fetch responses, until they are sent
}

func newMemory(budget *admission.Budget) memory {
	return memory{budget.NewShare(), budget.NewShare(), budget.NewShare(), budget.NewShare()}
}

func (c *connection) hold(share *admission.Share) *admission.Hold {
	return share.Hold(c.ctx, &c.allowance)
}

// watchTransfer ends a connection that is slow to send a request or to take a response while others wait for the
// memory of that. Call the result when the transfer has ended.
func (c *connection) watchTransfer(hold *admission.Hold, end func()) (stop func()) {
	var ended atomic.Bool
	var timer atomic.Pointer[time.Timer]
	var check func()
	check = func() {
		switch {
		case ended.Load():
		case hold.Delays():
			c.logRefusal("closed a Kafka connection", errStalled)
			end()
		default:
			timer.Store(time.AfterFunc(c.cfg.StallTimeout, check))
		}
	}
	timer.Store(time.AfterFunc(c.cfg.StallTimeout, check))
	return func() {
		ended.Store(true)
		timer.Load().Stop()
	}
}
