"""Runs the consume loops of several queues together, in one process or in several."""
