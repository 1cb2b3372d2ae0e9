# Alert rules for Prometheus over the series of GET /metrics/prometheus of every server.
# Load it with rule_files in prometheus.yml. Adapt the thresholds to your workload. Each rule says what to do.
groups:
  - name: regent
    rules:
      - alert: RegentDown
        expr: up{job="regent"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A Regent server does not answer scrapes.
          action: Check GET /livez and the log of the server.
      - alert: RegentDatabaseBlockMissing
        expr: absent(queen_cluster_push_messages_total)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: No Regent server can read its database.
          action: Check GET /health and the database; pushes are refused, or buffered where FILE_BUFFER_DIR is set.
          manual: docs/operate/outages.md
      - alert: RegentDatabaseErrors
        expr: sum by (instance) (rate(queen_process_db_errors_total[5m])) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Database calls are failing.
          action: The log of the server names the calls; look for lock waits, a full disk, or a failover.
      - alert: RegentSpooling
        expr: queen_file_buffer_pending > 0 and queen_maintenance_mode_enabled == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A server has had messages in its spool for several minutes.
          action: Check GET /api/v1/system/maintenance of that server and the database. Keep the disk.
          manual: docs/operate/outages.md#the-spool
      - alert: RegentSpoolRefused
        expr: queen_file_buffer_failed > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The database refused spooled messages; they are in the folder "failed" of the spool.
          action: Fix the cause that the log names and push them again by hand.
          manual: docs/operate/outages.md#messages-that-cannot-be-stored
      - alert: RegentPushesPaused
        expr: max(queen_maintenance_mode_enabled) == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: Push maintenance has been on for half an hour.
          action: Turn it off with POST /api/v1/system/maintenance when the work is done.
      - alert: RegentConsumerLag
        expr: max by (queue) (queen_queue_lag_seconds) > 900 unless on (queue) max by (queue) (queen_queue_unpaused_lag_seconds) <= 900 unless on (queue) max by (queue) (queen_jobs_other_groups_lag_seconds) <= 900
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The oldest message that a group of {{ $labels.queue }} has not completed is older than 15 minutes.
          action: GET /api/v1/consumer-groups/lagging names the groups and partitions. Check that their consumers are running and succeeding, and that no limit is too low.
          manual: docs/operate/troubleshooting.md#jobs-start-late
      - alert: RegentNobodyConsumes
        expr: (max by (queue, group) (queen_group_lag_messages) > 0 unless on (queue, group) (queen_group_paused or queen_group_limited or queen_jobs_delay_seconds)) and on (queue, group) min by (queue, group) (queen_group_idle_seconds) > 300 and on (queue) max by (queue) (queen_queue_push_messages_per_minute) > 0 and on (queue) max by (queue) (queen_queue_lag_seconds) > 300
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Messages arrive in {{ $labels.queue }}, group {{ $labels.group }} has pending messages, and none of its consumers is active.
          action: Start its consumer, or delete the group if it is not needed any more; a group that never reads can hold retention back.
          manual: docs/operate/troubleshooting.md#my-job-does-not-run
      - alert: RegentJobsWithoutWorker
        expr: max by (queue) (queen_jobs_affected{health="no_worker"}) > 0
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: Jobs of {{ $labels.queue }} are due, and no worker has this task.
          action: Start a worker that has the task; regent worker list shows those that run. Pause the queue if the jobs should wait.
          manual: docs/operate/troubleshooting.md#my-job-does-not-run
      - alert: RegentJobsFailing
        expr: max by (queue) (queen_jobs_affected{health="failing"}) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Task {{ $labels.queue }} is failing, which affects {{ $value }} jobs.
          action: regent task errors and regent dlq summary show the causes. After the repair, run regent job retry and regent job redrive.
          manual: docs/operate/console.md#after-an-outage
      - alert: RegentJobsStuck
        expr: max by (queue) (queen_jobs_affected{health="stuck"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A job of {{ $labels.queue }} hangs or is repeated without success, which holds up {{ $value }} jobs.
          action: regent doctor and regent job list --state running,retrying show the job. Cancel it, or restart its worker.
          manual: docs/operate/troubleshooting.md#my-job-does-not-run
      - alert: RegentJobsLate
        expr: max by (queue) (queen_jobs_affected{health="late"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Jobs of {{ $labels.queue }} start more than five minutes after they are due.
          action: Add workers, or raise their concurrency.
          manual: docs/operate/troubleshooting.md#jobs-start-late
      - alert: RegentJobsExpiring
        expr: max by (queue) (queen_jobs_affected{health="expiring"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Task {{ $labels.queue }} has lost {{ $value }} jobs, which expired or were deleted before they could run.
          action: Add workers, raise their concurrency or the task's limits, or give the jobs more time. regent task history shows when it began.
          manual: docs/operate/troubleshooting.md#jobs-start-late
      - alert: RegentLongPause
        expr: max by (queue, group) (queen_group_paused) == 1
        for: 12h
        labels: {severity: warning}
        annotations:
          summary: Group {{ $labels.group }} of {{ $labels.queue }} has been paused for twelve hours.
          action: Run regent group resume or regent queue resume when the work is done; a paused group can hold retention back.
      - alert: RegentDeadLetters
        expr: max by (queue) (queen_dlq_depth_by_queue) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: There are dead letters in {{ $labels.queue }}.
          action: regent dlq list shows them with their errors, regent dlq redrive moves them back.
      - alert: RegentPoolExhausted
        expr: queen_db_pool_active >= queen_db_pool_max
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Every database connection of a server has been in use for minutes.
          action: Look for slow statements and lock waits; raise DB_POOL_SIZE if the database has room.
      - alert: RegentStarved
        expr: queen_event_loop_lag_avg_milliseconds > 200
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A server gets too little CPU time.
          action: Give it more, or add a server.
      - alert: RegentCommitsBlocked
        expr: max(queen_replication_commits_blocked) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A synchronous standby is missing, so writes cannot be confirmed.
          action: Start or repair a standby that synchronous_standby_names lists.
      - alert: RegentReplicationLag
        expr: max(queen_replication_lag_seconds) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A standby is more than a minute behind the primary.
          action: Check its connection, its disk and long queries that delay its replay.
      - alert: RegentLagHidden
        expr: max(queen_lag_series_hidden) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: More queues or groups lag than /metrics/prometheus shows.
          action: Raise REGENT_METRICS_LAG_SERIES if Prometheus has room for the series.
      - alert: RegentSinkBehind
        expr: max by (sink, queue) (queen_s3_lag_seconds) > 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The archive of {{ $labels.queue }} is more than an hour behind.
          action: regent sink status names the cause. Fix it before retentionSinkHoldMaxSeconds has passed.
      - alert: RegentSinkFailing
        expr: max by (sink, queue) (queen_s3_failing) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The sink {{ $labels.sink }} cannot archive {{ $labels.queue }}.
          action: regent sink status shows the error.
      - alert: RegentSinkLostMessages
        expr: max by (sink, queue) (increase(queen_s3_records_lost_total[1h])) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Messages of {{ $labels.queue }} were deleted before they were archived.
          action: regent doctor names the options that allow this; regent sink verify lists the offsets.
      - alert: RegentTimersLate
        expr: max(queen_timers_oldest_late_seconds) > 60
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Timers are more than a minute overdue.
          action: regent doctor names the queues. Check the timersFire switch and long transactions.
      - alert: RegentSchedulesLate
        expr: max(queen_schedules_oldest_late_seconds) > 60 or max(queen_schedules{state="failing"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Schedules are more than a minute overdue, or their times cannot be computed.
          action: regent doctor names the queues and the cause.
          manual: docs/operate/troubleshooting.md#a-periodic-job-does-not-fire
      - alert: RegentTaskLate
        expr: max by (task) (queen_task_overdue_seconds) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The maintenance task {{ $labels.task }} has been overdue for several minutes.
          action: regent doctor names the cause; without stats_refresh statistics become stale, without retention nothing is deleted.
      - alert: RegentTaskPaused
        expr: min by (task) (queen_task_enabled) == 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The maintenance task {{ $labels.task }} is paused.
          action: UPDATE queen.maintenance_leases SET enabled = true WHERE task = '{{ $labels.task }}', when the work is done.
