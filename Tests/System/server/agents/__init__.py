"""Many agents at one server."""
