"""The SSH engine with OpenSSH."""
