"""The database engine with real databases."""
