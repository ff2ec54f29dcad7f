"""Coffer in the pods of a real cluster."""
