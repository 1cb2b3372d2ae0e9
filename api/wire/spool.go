package wire

// BufferStats describes the spool of one server.
type BufferStats struct {
	PendingCount int64       `json:"pendingCount" doc:"Messages that wait in this server's spool."`
	FailedCount  int64       `json:"failedCount" doc:"Messages that the database rejected permanently. They are kept in failedFiles."`
	DBHealthy    bool        `json:"dbHealthy" doc:"Whether the last database call succeeded."`
	FailedFiles  FailedFiles `json:"failedFiles"`
}

// FailedFiles describes the directory "failed" of the spool.
type FailedFiles struct {
	Count         int64   `json:"count"`
	TotalBytes    int64   `json:"totalBytes"`
	TotalMB       float64 `json:"totalMB"`
	FailoverCount int64   `json:"failoverCount"`
	QoS0Count     int64   `json:"qos0Count"`
}
