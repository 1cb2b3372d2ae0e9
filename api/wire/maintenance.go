package wire

// Switch is the body that sets a pause flag.
type Switch struct {
	Enabled bool `json:"enabled"`
}

// MaintenanceStatus reports the pause flags and this server's spool.
type MaintenanceStatus struct {
	MaintenanceMode    bool        `json:"maintenanceMode" doc:"Whether pushes are paused on all servers."`
	PopMaintenanceMode bool        `json:"popMaintenanceMode" doc:"Whether pops are paused on all servers."`
	BufferedMessages   int64       `json:"bufferedMessages" doc:"Messages in this server's spool."`
	BufferHealthy      bool        `json:"bufferHealthy" doc:"Whether this server has a spool that takes messages."`
	BufferStats        BufferStats `json:"bufferStats"`
}

// PushSwitchResult is the state after pushes were paused or resumed.
type PushSwitchResult struct {
	MaintenanceMode  bool   `json:"maintenanceMode"`
	BufferedMessages int64  `json:"bufferedMessages"`
	BufferHealthy    bool   `json:"bufferHealthy"`
	Message          string `json:"message"`
}

// PopSwitch reports whether pops are paused.
type PopSwitch struct {
	PopMaintenanceMode bool   `json:"popMaintenanceMode"`
	Message            string `json:"message"`
}

// SharedState is the shared-state document of the Queen MQ API.
type SharedState struct {
	Enabled            bool   `json:"enabled" doc:"Always false: servers share nothing but the database."`
	Reason             string `json:"reason"`
	MaintenanceMode    bool   `json:"maintenance_mode"`
	PopMaintenanceMode bool   `json:"pop_maintenance_mode"`
}
