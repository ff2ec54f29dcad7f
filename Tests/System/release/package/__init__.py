"""The Debian package and the release archive."""
