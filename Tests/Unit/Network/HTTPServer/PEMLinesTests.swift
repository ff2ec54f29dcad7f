import Testing

@testable import HTTPServer

@Suite struct PEMLinesTests {
  @Test func certificatesOnOneLineAreFound() {
    let one = "-----BEGIN CERTIFICATE-----\nAA==\n-----END CERTIFICATE-----"
    for (text, isGlued) in [
      (one + one, true), (one + "\n" + one, false), (one + "\r\n" + one, false), ("a comment\n" + one, false),
      ("", false),
    ] {
      #expect(PEMLines.isGlued(Array(text.utf8)[...]) == isGlued, "\(text)")
    }
  }
}
