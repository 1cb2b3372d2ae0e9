package console

import "regent.local/regent/api/console/internal/ui"

// sections returns the main navigation.
func sections() []ui.NavGroup {
	return []ui.NavGroup{
		{Links: []ui.NavLink{{Label: "Overview", URL: "./"}}},
		{Label: "Jobs", Links: []ui.NavLink{
			{Label: "Jobs", URL: "jobs"},
			{Label: "Tasks", URL: "tasks"},
			{Label: "Workers", URL: "workers"},
			{Label: "Schedules", URL: "schedules"},
			{Label: "Dead letters", URL: "dead-letters"},
		}},
		{Label: "Events", Links: []ui.NavLink{
			{Label: "Queues", URL: "queues"},
			{Label: "Groups", URL: "groups"},
			{Label: "Messages", URL: "messages"},
			{Label: "Timers", URL: "timers"},
			{Label: "Streams", URL: "streams"},
		}},
		{Label: "System", Links: []ui.NavLink{
			{Label: "Key-value", URL: "kv"},
			{Label: "System", URL: "system"},
		}},
	}
}

func pages() map[string]page {
	queue := []string{"queue"}
	return map[string]page{
		"{$}":          {"Overview", nil, overviewPage},
		"search":       {"", []string{"q"}, searchPage},
		"jobs":         {"Jobs", nil, jobsPage},
		"job":          {"Jobs", nil, jobPage},
		"children":     {"Jobs", []string{"reference", "name"}, childrenPage},
		"tasks":        {"Tasks", nil, tasksPage},
		"task":         {"Tasks", queue, taskPage},
		"workers":      {"Workers", nil, workersPage},
		"worker":       {"Workers", []string{"name"}, workerPage},
		"queues":       {"Queues", nil, queuesPage},
		"queue":        {"Queues", queue, queuePage},
		"partitions":   {"Queues", queue, partitionsPage},
		"limited":      {"Queues", []string{"queue", "group"}, limitedPage},
		"options":      {"Queues", queue, optionsPage},
		"retention":    {"Queues", queue, retentionPage},
		"groups":       {"Groups", nil, groupsPage},
		"group":        {"Groups", []string{"queue", "group"}, groupPage},
		"messages":     {"Messages", nil, messagesPage},
		"message":      {"Messages", []string{"partitionId", "offset"}, messagePage},
		"dead-letters": {"Dead letters", nil, deadLettersPage},
		"dead-letter":  {"Dead letters", []string{"id"}, deadLetterPage},
		"timers":       {"Timers", nil, timersPage},
		"timer":        {"Timers", []string{"queue", "key"}, timerPage},
		"schedules":    {"Schedules", nil, schedulesPage},
		"schedule":     {"Schedules", []string{"queue", "name"}, schedulePage},
		"kv":           {"Key-value", nil, kvPage},
		"key":          {"Key-value", []string{"namespace", "key"}, keyPage},
		"streams":      {"Streams", nil, streamsPage},
		"stream":       {"Streams", []string{"name"}, streamPage},
		"stream-state": {"Streams", []string{"name", "partitionId"}, streamStatePage},
		"stream-key":   {"Streams", []string{"name", "partitionId", "key"}, streamKeyPage},
		"system":       {"System", nil, systemPage},
	}
}

func downloads() map[string]handler {
	return map[string]handler{
		"export":              exportMessages,
		"export-dead-letters": exportDeadLetters,
		"export-jobs":         exportJobs,
		"job-payload":         downloadJob,
		"message-payload":     downloadMessage,
		"dead-letter-payload": downloadDeadLetter,
		"timer-payload":       downloadTimer,
		"schedule-payload":    downloadSchedule,
		"key-payload":         downloadKey,
		"stream-payload":      downloadStreamKey,
	}
}

func actions() map[string]action {
	queue, group, schedule := []string{"queue"}, []string{"queue", "group"}, []string{"queue", "name"}
	return map[string]action{
		"create-queue":        {needs: readWrite, dialog: createQueueDialog, apply: createQueue, repeatable: true},
		"delete-queue":        {needs: admin, required: queue, confirm: confirmQueue, dialog: deleteQueueDialog, apply: deleteQueue, subject: queueSubject, repeatable: true},
		"configure":           {needs: readWrite, required: queue, dialog: configureDialog, apply: configure, subject: optionsSubject, repeatable: true},
		"push":                {needs: writeOnly, required: queue, dialog: pushDialog, apply: push, subject: queueSubject},
		"enqueue":             {needs: writeOnly, required: queue, dialog: enqueueDialog, apply: enqueue, subject: queueSubject},
		"adopt-task":          {needs: admin, required: queue, confirm: confirmQueue, dialog: adoption.dialog, apply: adoption.apply, subject: queueSubject, repeatable: true},
		"detach-task":         {needs: admin, required: queue, confirm: confirmQueue, dialog: detachment.dialog, apply: detachment.apply, subject: queueSubject, repeatable: true},
		"push-copy":           {needs: writeOnly, required: []string{"partitionId", "offset"}, dialog: pushCopyDialog, apply: pushCopy},
		"seek":                {needs: readWrite, required: group, dialog: seekDialog, apply: seek, subject: groupSubject},
		"delete-group":        {needs: admin, required: group, confirm: confirmGroup, dialog: deleteGroupDialog, apply: deleteGroup, subject: controlsSubject, repeatable: true},
		"pause-queue":         {needs: admin, required: []string{"queue", "paused"}, dialog: pauseQueueDialog, apply: pauseQueue, subject: queuePauseSubject, repeatable: true},
		"pause-group":         {needs: admin, required: []string{"queue", "group", "paused"}, dialog: pauseGroupDialog, apply: pauseGroup, subject: controlsSubject, repeatable: true},
		"lift-holds":          {needs: admin, required: group, dialog: liftHoldsDialog, apply: liftHolds, subject: controlsSubject, repeatable: true},
		"limit-group":         {needs: admin, required: group, dialog: limitGroupDialog, apply: limitGroup, subject: controlsSubject, repeatable: true},
		"dead-letter-message": {needs: admin, required: []string{"queue", "group", "partition", "offset"}, dialog: deadLetterMessageDialog, apply: deadLetterMessage, subject: groupSubject, repeatable: true},
		"cancel-job":          {needs: readWrite, dialog: cancelJobDialog, apply: cancelJob, subject: jobSubjectWith(), repeatable: true},
		"force-cancel-job":    {needs: readWrite, dialog: forceCancelDialog, apply: forceCancelJob, subject: jobSubjectWith(), repeatable: true},
		"retry-job":           {needs: readWrite, dialog: retryJobDialog, apply: retryJob, subject: jobSubjectWith(attemptTrait), repeatable: true},
		"signal-job":          {needs: readWrite, required: []string{"reference", "name"}, dialog: signalJobDialog, apply: signalJob, subject: jobSubjectWith(waitTrait), repeatable: true},
		"send-to-job":         {needs: readWrite, required: []string{"reference"}, dialog: sendValueDialog, apply: sendValue, subject: jobSubjectWith()},
		"rewind-job":          {needs: readWrite, required: []string{"reference"}, dialog: rewindJobDialog, apply: rewindJob, subject: jobSubjectWith(), repeatable: true},
		"retry-jobs":          {needs: readWrite, dialog: retryJobs.dialog, apply: retryJobs.step, subject: retryJobs.subject, repeatable: true},
		"cancel-jobs":         {needs: readWrite, confirm: confirmJobs, dialog: cancelJobs.dialog, apply: cancelJobs.step, subject: cancelJobs.subject, repeatable: true},
		"redrive-jobs":        {needs: readWrite, dialog: redriveJobs.dialog, apply: redriveJobs.step, subject: redriveJobs.subject, repeatable: true},
		"rewind-jobs":         {needs: readWrite, dialog: rewindJobsDialog, apply: redriveJobs.step, repeatable: true},
		"rerun-jobs":          {needs: readWrite, confirm: confirmJobs, dialog: rerunJobs.dialog, apply: rerunJobs.step, subject: rerunJobs.subject, repeatable: true},
		"replay":              {needs: readWrite, dialog: replayDialog, apply: replaySelected, repeatable: true},
		"delete-dead-letters": {needs: admin, confirm: confirmDelete, dialog: deleteSelectedDialog, apply: deleteSelected, repeatable: true},
		"redrive":             {needs: readWrite, dialog: redriveDialog, apply: redriveStep, repeatable: true},
		"purge":               {needs: admin, confirm: confirmPurge, dialog: purgeDialog, apply: purgeStep, repeatable: true},
		"cancel-timer":        {needs: readWrite, required: []string{"queue", "key"}, dialog: cancelTimerDialog, apply: cancelTimer, subject: timerSubject, repeatable: true},
		"create-schedule":     {needs: readWrite, dialog: createScheduleDialog, apply: createSchedule, repeatable: true},
		"pause-schedule":      {needs: readWrite, required: []string{"queue", "name", "paused"}, dialog: pauseScheduleDialog, apply: pauseSchedule, subject: scheduleSubject, repeatable: true},
		"fire-schedule":       {needs: readWrite, required: schedule, dialog: fireScheduleDialog, apply: fireSchedule, subject: scheduleSubject},
		"delete-schedule":     {needs: readWrite, required: schedule, confirm: (*request).scheduleName, dialog: deleteScheduleDialog, apply: deleteSchedule, subject: scheduleSubject, repeatable: true},
		"edit-key":            {needs: readWrite, required: []string{"namespace", "key"}, dialog: editKeyDialog, apply: editKey},
		"delete-key":          {needs: readWrite, required: []string{"namespace", "key"}, confirm: confirmKey, dialog: deleteKeyDialog, apply: deleteKey, repeatable: true},
		"delete-stream":       {needs: admin, required: []string{"name"}, confirm: confirmStream, dialog: deleteStreamDialog, apply: deleteStream, subject: streamSubject, repeatable: true},
		"pause":               {needs: serverAdmin, required: []string{"traffic", "paused"}, dialog: pauseDialog, apply: setPaused, subject: trafficSubject, repeatable: true},
	}
}
