"""Imports from files of other programs and from forges."""
