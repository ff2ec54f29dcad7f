internal import Primitives

/// Why the server could not start or change its settings. Operators read the message.
package struct HTTPServerError: Error, Sendable, Equatable, CustomStringConvertible {
  package let message: String
  /// Another socket listens on the address of a listener.
  package let isAddressInUse: Bool
  package var description: String { message }

  init(_ message: String, isAddressInUse: Bool = false) {
    self.message = message
    self.isAddressInUse = isAddressInUse
  }
}

/// Logs a message. The levels are `trace`, `debug`, `info`, `warn` and `error`.
package typealias HTTPServerLog = @Sendable (_ level: String, _ message: String) -> Void
