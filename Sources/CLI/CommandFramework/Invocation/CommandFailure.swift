internal import Primitives

/// Ends a command with an exit status other than success, or without further output.
package struct CommandFailure: Error, Sendable, Equatable {
  /// 1 for local errors such as wrong usage, 2 for errors from the server or missing data.
  package let status: Int32
  /// Printed to standard error, unless it is empty.
  package let message: String
  /// Selects the hint below the message.
  private(set) var cause: FailureCause?

  package init(status: Int32, _ message: String = "") {
    self.status = status
    self.message = message
  }

  /// Wrong usage or another local error.
  package static func local(_ message: String) -> CommandFailure { CommandFailure(status: 1, message) }
  /// The server returned an error or no data.
  package static func remote(_ message: String) -> CommandFailure { CommandFailure(status: 2, message) }

  /// The same failure with status 1, for commands whose status 2 is a result.
  package var asLocal: CommandFailure {
    var failure = status == 0 ? self : .local(message)
    failure.cause = cause
    return failure
  }

  package func caused(by cause: FailureCause) -> CommandFailure {
    var failure = self
    failure.cause = cause
    return failure
  }

  package static func == (a: CommandFailure, b: CommandFailure) -> Bool {
    a.status == b.status && a.message == b.message
  }
}
