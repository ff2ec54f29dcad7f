"""Mutation fuzzing."""
