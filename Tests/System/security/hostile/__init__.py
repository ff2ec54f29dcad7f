"""Random requests over all routes."""
