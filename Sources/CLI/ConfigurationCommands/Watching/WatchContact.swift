internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// Tells the server how the watch fares, and learns from it whether a comparison is needed.
struct WatchContact {
  /// A login for each report would fill the audit log, but its token can change everything.
  private static let sessionLength: TimeSpan = .minutes(10)
  /// For a server of an earlier release, and for a token without the right.
  private static let pauseAfterRefusal: TimeSpan = .minutes(10)

  private let login: RoleLogin
  private let path: String
  private let interval: TimeSpan
  private var session: (client: APIClient, end: Deadline)?
  private var pause: Deadline?

  init(_ login: RoleLogin, name: String, interval: TimeSpan) {
    self.login = login
    self.interval = interval
    path = "sys/config/watchers/" + name
  }

  /// - Returns: the server's revision. Nil if it does not tell, so that everything has to be compared.
  mutating func report(error: String, warn: (String) -> Void) -> String? {
    guard pause?.hasPassed ?? true else { return nil }
    if session?.end.hasPassed == true { endSession() }
    let isNew = session == nil
    if isNew, let client = try? login.freshClient().get() { session = (client, Deadline(after: Self.sessionLength)) }
    guard let client = session?.client else { return nil }
    do throws(APIError) {
      let body: JSONObject = ["interval": .int(interval.seconds), "error": .string(error)]
      return try client.sendVerified(APIRequest("POST", path, body: body)).data?["revision"]?.stringValue
    } catch let failure {
      guard failure.isFromServer, [400, 403, 404].contains(failure.status) else { return nil }
      endSession()
      // The token may have ended.
      if !isNew { return report(error: error, warn: warn) }
      pause = Deadline(after: Self.pauseAfterRefusal)
      warn("The watch cannot write \(path), so it compares everything at each interval: \(failure.summary)")
      return nil
    }
  }

  /// - Parameter isForgotten: the server does not miss the watch afterwards.
  mutating func close(isForgotten: Bool) {
    if isForgotten { _ = try? session?.client.delete(path) }
    endSession()
  }

  private mutating func endSession() {
    if let client = session?.client { login.release(client) }
    session = nil
  }
}
