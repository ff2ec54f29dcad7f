"""Migration from HashiCorp Vault. README.md describes the stored data."""
