"""The build on a new machine, and the program that it hands out."""
