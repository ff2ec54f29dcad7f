"""Coffer with Kubernetes."""
