package wire

import "time"

// ExtendRequest is the body of an extension.
type ExtendRequest struct {
	Seconds int32 `json:"seconds,omitempty" default:"60" doc:"New duration from now, at least 1. A lease is never shortened." example:"120"`
}

// ExtendResponse reports the new lease expiry.
type ExtendResponse struct {
	LeaseID        string     `json:"leaseId"`
	Success        bool       `json:"success" doc:"Whether any lease was extended. An expired one is not."`
	Renewed        int        `json:"renewed" doc:"Leases that were extended: one per partition."`
	NewExpiresAt   *time.Time `json:"newExpiresAt" nullable:"true" doc:"Earliest expiry of the extended leases."`
	ExpiresAt      *time.Time `json:"expiresAt" nullable:"true" doc:"The same expiry time."`
	LeaseExpiresAt *time.Time `json:"lease_expires_at" nullable:"true" doc:"The same expiry time."`
}

// ExtendLeasesRequest is the body of an extension of several leases.
type ExtendLeasesRequest struct {
	LeaseIDs      []string `json:"leaseIds" maxItems:"10000" doc:"The values from the popped messages."`
	Seconds       int32    `json:"seconds" minimum:"1" maximum:"2147483647" doc:"New duration from now. A lease is never shortened." example:"120"`
	Alone         bool     `json:"alone,omitempty" doc:"For a lease taken with isolateCrashes: nothing else runs in the process, so an expiry may dead-letter its message."`
	Shared        bool     `json:"shared,omitempty" doc:"Takes back alone, before other handlers start in the process."`
	Alive         bool     `json:"alive,omitempty" doc:"For a message that is to run alone: the consumer sends this once more if it loses the lease, to show that it has not crashed. After an expiry, the server waits for that before it dead-letters the message."`
	TimedOut      *bool    `json:"timedOut,omitempty" doc:"Whether the handlers are still running after their timeout, which makes their partitions stuck. Omit it if they have no timeout."`
	Unstarted     []int32  `json:"unstarted,omitempty" maxItems:"10000" doc:"For each lease, the number of messages at its end that wait behind a slow handler and will not be started under a rate limit. They return their tokens now, and the lease returns no more later."`
	ConsumerGroup string   `json:"consumerGroup,omitempty" maxLength:"255" doc:"Group of the leases; queue mode is __QUEUE_MODE__. Without it, all groups are searched." example:"billing"`
	Stopping      bool     `json:"stopping,omitempty" doc:"The consumer is stopping. If it is killed before its handlers end, the expiry of these leases does not count toward maxDeliveries."`
}

// ExtendLeasesResponse has a result for each lease, in request order.
type ExtendLeasesResponse struct {
	Results []LeaseExtension `json:"results"`
}

// LeaseExtension is the result of extending one lease.
type LeaseExtension struct {
	LeaseID   string     `json:"leaseId"`
	Success   bool       `json:"success" doc:"Whether the lease was extended."`
	Locked    bool       `json:"locked" doc:"An open transaction prevented the extension. The lease has not ended, so try again."`
	ExpiresAt *time.Time `json:"expiresAt" nullable:"true" doc:"When the lease now ends."`
	Exclusive bool       `json:"exclusive,omitempty" doc:"Its message must run alone to its end, because a crash has interrupted it in a shared run."`
}
