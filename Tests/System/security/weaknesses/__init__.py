"""Known classes of vulnerabilities. docs/internals/weaknesses.md lists each test, without its prefix."""
