"""Secrets engines, with their real clients and the systems in which they create accounts."""
