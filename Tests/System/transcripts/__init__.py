"""The recorded exchanges in Tests/Conformance."""
