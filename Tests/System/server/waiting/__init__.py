"""Requests that wait, beside those that must not."""
