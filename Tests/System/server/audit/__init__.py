"""Audit devices, and the commands that read their logs."""
