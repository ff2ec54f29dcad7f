"""What earlier releases have stored and offered."""
