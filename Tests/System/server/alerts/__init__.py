"""Metrics, alert rules and the dashboard."""
