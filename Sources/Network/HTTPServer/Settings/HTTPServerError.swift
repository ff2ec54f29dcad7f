internal import Primitives

/// Why the server could not start or change its settings. Operators read the message.
package struct HTTPServerError: Error, Sendable, Equatable, CustomStringConvertible {
  package let message: String
  package var description: String { message }

  init(_ message: String) { self.message = message }
}

/// Logs a message. The levels are `trace`, `debug`, `info`, `warn` and `error`.
package typealias HTTPServerLog = @Sendable (_ level: String, _ message: String) -> Void
