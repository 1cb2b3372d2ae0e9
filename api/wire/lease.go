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
