package wire

// Health is the response of /health.
type Health struct {
	Status   string `json:"status" enum:"healthy,unhealthy" example:"healthy"`
	Database string `json:"database" enum:"connected,disconnected" doc:"connected means that the database responds and, unless readOnly is set, accepts writes." example:"connected"`
	Engine   string `json:"engine" example:"segments-rust"`
	Version  string `json:"version" example:"1.0.0"`
	Commit   string `json:"commit,omitempty" doc:"The commit from which the server was built, if that is known."`
	ReadOnly bool   `json:"readOnly,omitempty" doc:"The server was started with --read-only and rejects writes."`
	DiskFull bool   `json:"diskFull,omitempty" doc:"A write of this server has failed because the database's disk is full, and it still is."`
}

// DiskStatus is the response of GET /api/v1/status/disk.
type DiskStatus struct {
	Full bool `json:"full" doc:"The database's disk has no free space, so writes fail unless a table has space to reuse."`
}

// Probe is the response of /livez and /readyz.
type Probe struct {
	Status string `json:"status" enum:"ok,ready,unavailable,stopping" example:"ok"`
	Reason string `json:"reason,omitempty" doc:"Why the status is unavailable."`
}
