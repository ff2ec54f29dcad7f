"""Commands, agent and proxy with namespaces and approvals."""
