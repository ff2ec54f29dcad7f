internal import Primitives

/// The line of a terminal that shows how far a command has come. Any other output erases it first.
final class ProgressLine: Sendable {
  private static let erasure: [UInt8] = Array("\r\u{1B}[K".utf8)
  /// A line that wraps could not be erased.
  private static let maxWidth: Int = 78

  private let shown: Locked<String?> = Locked(nil)

  func show(_ text: String, write: ([UInt8]) -> Void) {
    let line = String(PlainText.oneLine(text).unicodeScalars.prefix(Self.maxWidth))
    if exchange(line) != line { write(Self.erasure + line.utf8) }
  }

  func erase(write: ([UInt8]) -> Void) { if exchange(nil) != nil { write(Self.erasure) } }

  private func exchange(_ line: String?) -> String? {
    shown.withLock { shown in
      defer { shown = line }
      return shown
    }
  }
}

extension CommandEnvironment {
  /// Shows what a long command is doing, until its next output or its end. Pipes and logs get nothing.
  package func showProgress(_ text: String) {
    guard isErrorTerminal, variables["TERM"] != "dumb" else { return }
    progressLine.show(text, write: writeProgressBytes ?? writeErrorBytes)
  }

  /// - Parameter done: the number of items before the current one.
  package func showProgress(_ activity: String, done: Int, of all: Int) {
    if all > 1 { showProgress("\(activity): \(done + 1) of \(all)") }
  }

  /// Makes all output erase the line of progress.
  mutating func shareTerminalWithProgress() {
    guard isErrorTerminal, writeProgressBytes == nil else { return }
    let line = progressLine
    let output = writeOutput
    let error = writeErrorBytes
    writeProgressBytes = error
    writeOutput = {
      line.erase(write: error)
      output($0)
    }
    writeErrorBytes = {
      line.erase(write: error)
      error($0)
    }
  }

  /// Erases the line, for example before another program uses the terminal.
  package func endProgress() { progressLine.erase(write: writeProgressBytes ?? writeErrorBytes) }
}
