import Primitives
import Testing

@testable import PluginPrograms

struct ErrorLinesTests {
  @Test func theSummaryHasNoLinesForDebugging() {
    var lines = ErrorLines { _ in }
    let output = "no licence\n[DEBUG] GET /?key=a\n{\"@level\":\"trace\",\"key\":\"a\"}\n"
    Array(output.utf8).withUnsafeBytes { lines.add($0) }
    #expect(lines.summary == "no licence")
  }
}
