internal import Primitives

/// An engine that passes its work on to a plugin: a program of its own, which the server does not trust. Its routes
/// have the trait `external`, and every one of them matches all paths.
package protocol ExternalEngine: Sendable {
  /// The place in `Engine.routes` of the route for a path. It does not call the plugin.
  func routeIndex(for path: String) -> Int

  /// The version and the checksum, in hex, of the program that has been started last. Nil if it has failed since.
  var running: (version: String, sha256: String)? { get }

  /// Starts the program of a new mount, and waits until it is ready.
  func start() throws

  /// Starts the program that the catalog names now, in place of a running one, and waits until it is ready.
  func reload() throws

  /// Lets the plugin undo its unfinished work, before the mount is moved or removed.
  func rollBack()

  /// Makes a planned stop wait while the kernel stores the result of a renewal or a revocation.
  func beginCall() -> PluginCalls.Ticket?

  /// Begins to end the process, without waiting for that.
  func beginClosing()
}
