package regent

// A lease has four states, which change independently. The TypeScript and Python clients use the same names, and this
// table describes all three.
//
//	state  Where the lease is in the worker. Only the dispatcher changes it, and only to a later value.
//
//	  waiting    It has no slot yet.
//	  running    It has a slot, and a runner calls its handlers.
//	  aside      Its handler is abandoned. It counts only toward MaxRunning, and is still renewed.
//	  finishing  No further handler will run, but it keeps its slot until its last ack is answered.
//	  finished   The same without a slot.
//	  ended      The worker has forgotten it.
//
//	  waiting             → running    a slot is free
//	  waiting             → finished   it has waited for holdTime, or may not wait, or the worker is stopping
//	  running             → aside      its handler is abandoned, unless ReleaseAbandoned is set
//	  running             → finishing  its runner is done, and a crash in another handler could be blamed on it
//	  running, aside      → finished   its runner is done
//	  finishing, finished → ended      its acks are settled
//
//	call   What has become of the latest call of the handler. Only the runner changes it.
//
//	  idle                → started    the controls and the gate let a call start
//	  idle, started       → refused    the controls do not; a stream asks again after reading its state
//	  started             → timedOut   the call has outlived its timeout, or has one and a cancellation interrupts it
//	  timedOut            → abandoned  and the grace period
//	  abandoned           → outlived   the lease is let go while the handler is still running
//	  started, timedOut   → idle       the call has succeeded, and another message follows
//
//	acks   Whether results are on their way to the server. Only the acker changes it.
//
//	  settled             → due        there may be something to send
//	  due                 → sending    a request has it
//	  due                 → dueAgain   a request has the outputs, and the lease's early end must follow
//	  due                 → settled    there was nothing
//	  sending             → dueAgain   there may be more, which must wait so that the acks arrive in order
//	  sending             → settled    the request is answered or given up
//	  dueAgain            → due        likewise
//
//	hold   Whether the lease is still valid on the server, as far as the worker knows.
//
//	  valid               → superseded a later lease shows that its messages are done, so its loss is not reported
//	  valid, superseded   → dropped    it is lost, an ack has failed, or a stream cycle has ended it; nothing more is
//	                                   started, renewed or sent, except a task's completions after a loss
type (
	leaseState uint8
	callState  uint8
	acksState  uint8
	holdState  uint8
)

const (
	leaseWaiting leaseState = iota
	leaseRunning
	leaseAside
	leaseFinishing
	leaseFinished
	leaseEnded
)

const (
	callIdle callState = iota
	callRefused
	callStarted
	callTimedOut
	callAbandoned
	callOutlived
)

const (
	acksSettled acksState = iota
	acksDue
	acksSending
	acksDueAgain
)

const (
	holdValid holdState = iota
	holdSuperseded
	holdDropped
)
