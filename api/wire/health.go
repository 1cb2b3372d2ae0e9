package wire

// Health is the response of /health.
type Health struct {
	Status   string `json:"status" enum:"healthy,unhealthy" example:"healthy"`
	Database string `json:"database" enum:"connected,disconnected" doc:"connected means that the database responds and accepts writes." example:"connected"`
	Engine   string `json:"engine" example:"segments-rust"`
	Version  string `json:"version" example:"1.0.0"`
}

// Probe is the response of /livez and /readyz.
type Probe struct {
	Status string `json:"status" enum:"ok,ready,unavailable,stopping" example:"ok"`
}
