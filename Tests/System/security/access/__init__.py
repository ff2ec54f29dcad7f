"""Access is what was written, and ends when it is ended."""
