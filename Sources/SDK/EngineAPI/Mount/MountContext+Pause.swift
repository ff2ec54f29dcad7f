internal import Primitives

extension MountContext {
  /// The error's text for a connection that `isOffline` forbids.
  package static let offlineRefusal: String = "a copy of a snapshot calls no other system"

  /// Call it before a request changes a password or key in another system. The server in charge would go on serving
  /// the old one, and a paused server saves the new one in no bucket.
  package func refuseWhilePaused() throws(EngineError) {
    guard isPaused() else { return }
    throw EngineError(
      status: 409,
      messages: [
        "this server is paused, so it changes no password or key in another system: send the request to the server "
          + "that has taken over, or stop that one and resume this one. See `coffer doctor`"
      ])
  }
}
