package wire

// ProcessMetrics holds the totals of one process since its start.
type ProcessMetrics struct {
	Uptime   float64         `json:"uptime" doc:"Seconds since the process started."`
	Requests Throughput      `json:"requests" doc:"Pushes, pops and ack calls."`
	Messages Throughput      `json:"messages" doc:"Messages stored and messages delivered."`
	Database PoolMetrics     `json:"database"`
	Memory   MemoryMetrics   `json:"memory"`
	CPU      ProcessorShares `json:"cpu"`
}

// Throughput is a total since the start of the process.
type Throughput struct {
	Total int64   `json:"total"`
	Rate  float64 `json:"rate" doc:"Always 0: take the difference of two totals."`
}

// PoolMetrics describes the database connection pool.
type PoolMetrics struct {
	PoolSize        int32 `json:"poolSize"`
	IdleConnections int32 `json:"idleConnections"`
	WaitingRequests int32 `json:"waitingRequests" doc:"Always 0."`
}

// MemoryMetrics is the memory usage of the process, in bytes.
type MemoryMetrics struct {
	RSS          int64 `json:"rss" doc:"Resident memory."`
	HeapTotal    int64 `json:"heapTotal" doc:"Always 0."`
	HeapUsed     int64 `json:"heapUsed" doc:"Always 0."`
	External     int64 `json:"external" doc:"Always 0."`
	ArrayBuffers int64 `json:"arrayBuffers" doc:"Always 0."`
}

// ProcessorShares exists because Queen MQ's response has it. CPU usage is stored in queen.system_metrics.
type ProcessorShares struct {
	User   float64 `json:"user" doc:"Always 0."`
	System float64 `json:"system" doc:"Always 0."`
}
