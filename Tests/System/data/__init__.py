"""Data that must last: through crashes, on three nodes, across releases, and from other programs."""
