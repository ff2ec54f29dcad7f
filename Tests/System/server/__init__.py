"""The server and the commands around it."""
