internal import Primitives

/// Ends a command with an exit status other than success, or without further output.
package struct CommandFailure: Error, Sendable, Equatable {
  /// 1 for local errors such as wrong usage, 2 for errors from the server or missing data.
  package let status: Int32
  /// Printed to standard error, unless it is empty.
  package let message: String

  package init(status: Int32, _ message: String = "") {
    self.status = status
    self.message = message
  }

  /// Wrong usage or another local error.
  package static func local(_ message: String) -> CommandFailure { CommandFailure(status: 1, message) }
  /// The server returned an error or no data.
  package static func remote(_ message: String) -> CommandFailure { CommandFailure(status: 2, message) }
}
