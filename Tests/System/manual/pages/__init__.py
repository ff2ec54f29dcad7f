"""The commands of the pages in docs."""
