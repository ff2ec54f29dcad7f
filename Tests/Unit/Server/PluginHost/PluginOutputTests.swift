import Primitives
import ServerLogging
import Testing

@testable import PluginHost

struct PluginOutputTests {
  @Test(arguments: [
    (#"{"@level":"error","@message":"a"}"#, LogLevel.error), (#"{"@level":"trace","@message":"cut o"#, .trace),
    (#"{"@caller":"a.go","@level":"warn"}"#, .warn), ("[ERROR] plain", .debug), (#"{"other":1}"#, .debug),
  ])
  func anEntryKeepsItsLevelAndOtherLinesAreForDebugging(line: String, level: LogLevel) {
    var output = PluginOutput()
    let found = output.add(line)
    #expect(found == level)
  }

  @Test func theLastLinesHaveNothingForDebugging() {
    var output = PluginOutput()
    for line in ["2026/01/01 [DEBUG] GET /?key=a", #"{"@level":"debug"}"#, "cannot go on"] { _ = output.add(line) }
    #expect(output.lastLines == ["cannot go on"])
  }

  @Test func theStacksOfAPanicDoNotDisplaceItsCause() {
    var output = PluginOutput()
    for line in ["earlier", "panic: nil"] + Array(repeating: "main.go:1", count: 100) { _ = output.add(line) }
    #expect(output.lastLines.first == "panic: nil" && output.lastLines.count == 20)
  }
}
