package produce

import (
	"net/http"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
)

// A spool keeps only its own order. While one server holds messages in its spool, another can spool or store later ones.

var (
	errOrderedJob = wire.NewError(http.StatusServiceUnavailable, "",
		"the database is away or pushes are paused, and the jobs of a task with order_by or one_run_per are never spooled")
	errOrderedEvent = wire.NewError(http.StatusServiceUnavailable, "",
		"the database is away or pushes are paused, and a message with a partition or a key could lose its order in this server's spool; "+
			"to accept that, set REGENT_FILE_BUFFER_SKIP_ORDERED=false")
)

// checkOrder returns an error if the pending items of an entry must not be spooled. Only the database knows whether a
// queue is ordered, so a partition or a key counts as a request for order, unless a task's own call says otherwise.
func (p *Producer) checkOrder(entry *pushEntry) error {
	var isOrderedJob, mayNeedOrder bool
	entry.Work.eachPending(func(item *pushItem, _ *result) {
		isOrderedJob = isOrderedJob || item.ordered
		mayNeedOrder = mayNeedOrder || !item.ownOptions && (entry.Key.Name != ident.DefaultPartition || item.key != nil)
	})
	switch {
	case isOrderedJob:
		return errOrderedJob
	case mayNeedOrder && !p.spoolsOrderedEvents():
		return errOrderedEvent
	}
	return nil
}

func (p *Producer) spoolsOrderedEvents() bool {
	if p.cfg.SkipOrdered != nil {
		return !*p.cfg.SkipOrdered
	}
	return p.notifier.IsAlone()
}
