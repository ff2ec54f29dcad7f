internal import Primitives

/// Why a configuration is invalid, and where. Never contains secret values.
package struct ConfigurationError: Error, Sendable, Equatable, CustomStringConvertible {
  /// Empty if no file caused the error.
  package var file: String
  /// Begins at 1. 0 if the error is about the whole file, or about no file.
  package var line: Int
  package var message: String

  package init(file: String = "", line: Int = 0, message: String) {
    self.file = file
    self.line = line
    self.message = message
  }

  package var description: String { Self.location(file, line) + message }

  static func location(_ file: String, _ line: Int) -> String {
    file.isEmpty ? "" : line > 0 ? "\(file):\(line): " : "\(file): "
  }
}
