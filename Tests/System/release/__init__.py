"""The build, and the forms in which Coffer is handed out."""
