package wire

import "time"

// DoctorReport lists the problems of an installation.
type DoctorReport struct {
	Findings []DoctorFinding `json:"findings" doc:"Most severe first."`
	Total    int             `json:"total" doc:"All findings, including those beyond the limit." example:"1"`
}

// DoctorFinding is one problem.
type DoctorFinding struct {
	Check     string  `json:"check" example:"maintenance"`
	Severity  string  `json:"severity" enum:"error,warning,note"`
	Object    string  `json:"object" doc:"What is affected."`
	Finding   string  `json:"finding"`
	Statement *string `json:"statement" nullable:"true" doc:"SQL that fixes it, one statement per line."`
}

// MaintenanceTaskList lists the background tasks by name.
type MaintenanceTaskList struct {
	Tasks []MaintenanceTask `json:"tasks"`
}

// MaintenanceTask is the state of a background task.
type MaintenanceTask struct {
	Task           string     `json:"task" example:"retention"`
	Enabled        bool       `json:"enabled"`
	PeriodSeconds  float64    `json:"periodSeconds" example:"10"`
	NextDueAt      *time.Time `json:"nextDueAt" nullable:"true"`
	OverdueSeconds int64      `json:"overdueSeconds" doc:"0 if the task is not due, is running or is disabled." example:"0"`
	Running        bool       `json:"running"`
	Holder         *string    `json:"holder" nullable:"true" doc:"The server that holds the task's lease."`
	LastStartAt    *time.Time `json:"lastStartAt" nullable:"true"`
	LastEndAt      *time.Time `json:"lastEndAt" nullable:"true" doc:"End of the last successful run."`
	LastDurationMs *int64     `json:"lastDurationMs" nullable:"true" example:"12"`
	Runs           int64      `json:"runs" doc:"Successful runs." example:"360"`
}
