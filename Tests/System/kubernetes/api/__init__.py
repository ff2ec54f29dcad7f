"""Coffer with a real API server, which has no nodes."""
