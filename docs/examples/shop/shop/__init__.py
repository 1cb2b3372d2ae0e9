"""A web shop that uses Regent for everything that happens after a request."""
