"""Three nodes, with failures of processes and links."""
