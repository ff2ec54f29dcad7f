internal import Glibc
internal import Primitives

/// Turns a plugin's standard error into log lines of limited length and rate, and remembers the last ones.
struct ErrorLines {
  static let maxLineBytes: Int = 2048
  static let maxLinesPerPeriod: Int = 200
  private static let period: TimeSpan = .seconds(10)
  private static let rememberedLines: Int = 5
  private static let maxRememberedBytes: Int = 200
  /// Such lines can contain secrets, so no error message has them.
  private static let debuggingMarks: [String] = ["[DEBUG]", "[TRACE]", #""@level":"debug""#, #""@level":"trace""#]

  private let log: @Sendable (String) -> Void
  private var line: [UInt8] = []
  private var lastLines: [String] = []
  private var periodEnd: Deadline = Deadline(after: period)
  private var loggedCount: Int = 0
  private var droppedCount: Int = 0

  init(log: @escaping @Sendable (String) -> Void) { self.log = log }

  /// The last lines, shortened, for an error message.
  var summary: String { lastLines.joined(separator: " | ") }

  mutating func add(_ bytes: UnsafeRawBufferPointer) {
    startPeriodIfDue()
    guard let base = bytes.baseAddress else { return }
    var start = 0
    while start < bytes.count {
      let end = memchr(base + start, 0x0A, bytes.count - start).map { UnsafeRawPointer($0) - base }
      let count = min((end ?? bytes.count) - start, Self.maxLineBytes - line.count)
      line += UnsafeRawBufferPointer(start: base + start, count: count)
      guard let end else { return }
      endLine()
      start = end + 1
    }
  }

  mutating func startPeriodIfDue() {
    guard periodEnd.hasPassed else { return }
    reportDropped()
    periodEnd = Deadline(after: Self.period)
    loggedCount = 0
  }

  mutating func finish() {
    endLine()
    reportDropped()
  }

  private mutating func endLine() {
    guard !line.isEmpty else { return }
    let text = Self.text(Array(line.prefix(Self.maxRememberedBytes)))
    if !Self.debuggingMarks.contains(where: { text.contains($0) }) {
      if lastLines.count == Self.rememberedLines { lastLines.removeFirst() }
      lastLines.append(text)
    }
    if loggedCount < Self.maxLinesPerPeriod {
      loggedCount += 1
      log(Self.text(line))
    } else {
      droppedCount += 1
    }
    line.removeAll(keepingCapacity: true)
  }

  private mutating func reportDropped() {
    if droppedCount > 0 {
      // In the form of the SDK's entries, because plain lines are only for debugging.
      log(#"{"@level":"info","@message":"\#(droppedCount) lines were left out, because the plugin writes too many"}"#)
    }
    droppedCount = 0
  }

  /// Control characters become spaces, so that a plugin can neither forge log lines nor steer a terminal.
  private static func text(_ bytes: [UInt8]) -> String {
    String(decoding: bytes.map { $0 < 0x20 || $0 == 0x7F ? 0x20 : $0 }, as: UTF8.self)
  }
}
