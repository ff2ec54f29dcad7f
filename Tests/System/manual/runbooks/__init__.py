"""The runbooks, with real failures."""
