"""Damaged files, full volumes and a shortage of file descriptors."""
