"""Certificates for a real ACME client."""
