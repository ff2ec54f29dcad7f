"""What the system tests share: the program under test, the systems around it, and ways to wait for them."""
