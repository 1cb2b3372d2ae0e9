"""A server that runs as a child of the application, and its console."""
