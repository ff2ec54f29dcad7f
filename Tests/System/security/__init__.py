"""What the server does with hostile input."""
