"""The operations over HTTP: pushes, timers, schedules, keys, queues and single jobs."""
