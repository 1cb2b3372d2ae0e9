package wire

// Switch is the body that turns a switch.
type Switch struct {
	Enabled bool `json:"enabled"`
}

// MaintenanceStatus tells of the switches and of this server's spool.
type MaintenanceStatus struct {
	MaintenanceMode    bool        `json:"maintenanceMode" doc:"Pushes of all servers go to their spools."`
	PopMaintenanceMode bool        `json:"popMaintenanceMode" doc:"Pops of all servers find nothing."`
	BufferedMessages   int64       `json:"bufferedMessages" doc:"Messages in this server's spool."`
	BufferHealthy      bool        `json:"bufferHealthy" doc:"Whether this server has a spool that takes messages."`
	BufferStats        BufferStats `json:"bufferStats"`
}

// PushSwitchResult is the state after the switch for pushes was turned.
type PushSwitchResult struct {
	MaintenanceMode  bool   `json:"maintenanceMode"`
	BufferedMessages int64  `json:"bufferedMessages"`
	BufferHealthy    bool   `json:"bufferHealthy"`
	Message          string `json:"message"`
}

// PopSwitch is the state of the switch for pops.
type PopSwitch struct {
	PopMaintenanceMode bool   `json:"popMaintenanceMode"`
	Message            string `json:"message"`
}

// SharedState is what clients of this wire ask about the state that servers share.
type SharedState struct {
	Enabled            bool   `json:"enabled" doc:"Always false: servers share nothing but the database."`
	Reason             string `json:"reason"`
	MaintenanceMode    bool   `json:"maintenance_mode"`
	PopMaintenanceMode bool   `json:"pop_maintenance_mode"`
}
