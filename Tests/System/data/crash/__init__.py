"""Servers that are killed at random moments."""
