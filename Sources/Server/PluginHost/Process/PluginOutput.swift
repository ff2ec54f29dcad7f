internal import JSONText
internal import Primitives
internal import ServerLogging

/// Decides how the lines of one process's standard error are logged. Low levels can contain secrets.
struct PluginOutput: Sendable {
  private static let maxLines: Int = 20

  /// The plain lines that may explain a crash.
  private(set) var lastLines: [String] = []
  private var hasPanicked: Bool = false

  /// - Returns: the line's level.
  mutating func add(_ line: String) -> LogLevel {
    if let level = Self.level(ofEntry: line) { return level }
    // Go prints the cause of a crash first, and then the stacks of all its threads.
    if !hasPanicked, line.hasPrefix("panic: ") || line.hasPrefix("fatal error: ") {
      hasPanicked = true
      lastLines = []
    }
    guard !line.hasPrefix("{"), !line.contains("[DEBUG]"), !line.contains("[TRACE]") else { return .debug }
    if lastLines.count == Self.maxLines {
      if hasPanicked { return .debug }
      lastLines.removeFirst()
    }
    lastLines.append(line)
    return .debug
  }

  /// The SDK writes its entries as JSON. A long one is cut off, but its level comes first.
  private static func level(ofEntry line: String) -> LogLevel? {
    LogLevel.allCases.first { line.hasPrefix(#"{"@level":""# + $0.rawValue) }
      ?? (try? JSONParser.parse(line))?["@level"]?.stringValue.flatMap { LogLevel(api: $0) }
  }
}
