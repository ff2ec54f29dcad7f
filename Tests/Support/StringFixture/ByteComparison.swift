internal import Primitives
internal import Testing

/// For tests of names that Unicode calls equivalent. With Swift's stock runtime, as in a plain `swift test`, their
/// failures are a known issue. `make test` has the runtime of Scripts/test-runtime, and accepts no known issue.
package func withByteComparison(_ body: () throws -> Void) rethrows {
  try withKnownIssue("Swift's stock runtime normalises Unicode", isIntermittent: true, body) {
    !StringRuntime.comparesBytes
  }
}
