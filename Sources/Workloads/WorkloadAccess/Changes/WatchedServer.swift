package import Client
package import Primitives

/// The server of a `WatchLoop`, as one holder reaches it.
package protocol WatchedServer: Sendable {
  /// The namespace to which the watched paths are relative, as in a request's header.
  var namespace: String { get }
  /// How often the server is asked to confirm that a stream is alive.
  var reportInterval: TimeSpan { get }

  /// Returns the login for the next stream, or nil if the holder has none.
  func login() -> WatchLogin?
  func identify() -> WatchFallback.Server
}

/// One token of a holder, and what a `WatchLoop` can do with it.
package struct WatchLogin {
  package enum State: Sendable {
    case current
    /// The holder has another token now.
    case replaced
    /// The token has ended, and the holder has not got another one.
    case lost
  }

  /// Opens a stream, passes on its notices, and returns when it ends.
  package typealias Receive = (OpenWatch, _ report: @escaping (OpenWatch.Notice) -> Void) -> WatchRetry.End

  /// Differs from token to token. It is not secret.
  let id: String
  let hasLimitedUses: Bool
  /// See `TokenValidity`.
  let mayLookUp: Bool
  let receive: Receive
  /// Makes the holder check the token, because the server has refused it.
  let verify: () -> Void
  let state: () -> State

  /// - Parameter state: a holder that replaces its tokens in the background leaves it out.
  package init(
    id: String, hasLimitedUses: Bool, mayLookUp: Bool, receive: @escaping Receive, verify: @escaping () -> Void,
    state: @escaping () -> State = { .current }
  ) {
    self.id = id
    self.hasLimitedUses = hasLimitedUses
    self.mayLookUp = mayLookUp
    self.receive = receive
    self.verify = verify
    self.state = state
  }
}

extension APIClient {
  /// See `WatchLogin.Receive`.
  /// - Parameter failed: gets the error with which the stream has ended, if there is one.
  package func receive(
    _ watch: OpenWatch, report: @escaping (OpenWatch.Notice) -> Void, failed: (APIError) -> Void = { _ in }
  ) -> WatchRetry.End {
    var request = APIRequest("GET", OpenWatch.path, query: watch.query)
    request.isObsolete = { watch.isStopped }
    request.isStalled = { watch.isStalled }
    do throws(APIError) {
      _ = try raw(request) { bytes in
        for notice in watch.receive(bytes) { report(notice) }
        return !watch.isStopped
      }
      return .interrupted
    } catch {
      failed(error)
      return WatchRetry.End(refusal: error.isFromServer ? error.status : nil)
    }
  }
}
