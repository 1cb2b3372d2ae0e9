"""Tasks: their definitions, the enqueuing of their jobs, their handlers and their results."""
