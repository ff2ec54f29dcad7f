"""The first steps with `make run`."""
