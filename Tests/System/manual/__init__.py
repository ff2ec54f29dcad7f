"""The commands of the README, the docs and the runbooks."""
