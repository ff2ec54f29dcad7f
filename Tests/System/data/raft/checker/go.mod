module coffer/tests/checker

// Debian 12 has this version of Go.
go 1.19

require github.com/anishathalye/porcupine v1.3.1
