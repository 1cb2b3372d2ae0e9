package wire

import "time"

// ExtendRequest is the body of an extension, for the document.
type ExtendRequest struct {
	Seconds int32 `json:"seconds,omitempty" default:"60" doc:"From now. Less than 1 acts as 1; a lease is never shortened." example:"120"`
}

// ExtendResponse tells how far the leases reach now.
type ExtendResponse struct {
	LeaseID        string     `json:"leaseId"`
	Success        bool       `json:"success" doc:"Whether any lease was extended. An expired one is not."`
	Renewed        int        `json:"renewed" doc:"Leases that were extended: one a partition."`
	NewExpiresAt   *time.Time `json:"newExpiresAt" nullable:"true" doc:"Earliest end among them."`
	ExpiresAt      *time.Time `json:"expiresAt" nullable:"true" doc:"The same."`
	LeaseExpiresAt *time.Time `json:"lease_expires_at" nullable:"true" doc:"The same."`
}
