// Only Swift's standard library uses the symbols of this library. The package manager needs a header.
