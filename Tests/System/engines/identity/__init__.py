"""What people do for themselves, and what administrators learn about them."""
