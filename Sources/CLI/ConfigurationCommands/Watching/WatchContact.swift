internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// Reports the status of `config apply -watch` to the server. The response has the revision of the server's
/// configuration, which tells the watch whether it must compare its files with the server again.
struct WatchContact {
  struct Revision {
    let name: String
    /// The `SecretBucket`s that were written after the revision that the watch has named. Nil if anything else may have
    /// changed, or if the server does not tell.
    let secretBuckets: Set<Int>?

    fileprivate init?(_ data: JSONObject?) {
      guard let name = data?["revision"]?.stringValue else { return nil }
      self.name = name
      secretBuckets = data?["secret_buckets"]?.arrayValue.map { Set($0.compactMap(\.int64Value).map { Int($0) }) }
    }
  }

  /// How long `config apply -watch` reuses one token for its status reports to the server. A login for each report
  /// would fill the audit log, but the token should be short-lived, because it can change everything.
  private static let sessionLength: TimeSpan = .minutes(10)
  /// How long `config apply -watch` stops reporting its status after a refusal, as for a token without the right.
  private static let pauseAfterRefusal: TimeSpan = .minutes(10)

  private let login: RoleLogin
  private let path: String
  private let interval: TimeSpan
  private var session: (client: APIClient, end: Deadline)?
  private var pause: Deadline?

  init(_ login: RoleLogin, name: String, interval: TimeSpan) {
    self.login = login
    self.interval = interval
    path = Self.path(of: name)
  }

  /// The client of the last report.
  var client: APIClient? { session?.client }

  static func path(of name: String) -> String { "sys/config/watchers/" + name }

  /// Sends the interval and the current error of `config apply -watch` to the server.
  /// - Parameter since: the last revision that the files have agreed with.
  /// - Returns: the revision of the server's configuration, or nil if it is unknown, in which case the watch must
  ///   compare all its files with the server.
  mutating func report(error: String, since: String? = nil, warn: (String) -> Void) -> Revision? {
    guard pause?.hasPassed ?? true else { return nil }
    if session?.end.hasPassed == true { endSession() }
    let isNew = session == nil
    if isNew, let client = try? login.freshClient().get() { session = (client, Deadline(after: Self.sessionLength)) }
    guard let client = session?.client else { return nil }
    do throws(APIError) {
      var body: JSONObject = ["interval": .int(interval.seconds), "error": .string(error)]
      if let since { body["since"] = .string(since) }
      return Revision(try client.sendVerified(APIRequest("POST", path, body: body)).data)
    } catch let failure {
      guard failure.isFromServer, [400, 403, 404].contains(failure.status) else { return nil }
      endSession()
      // The token from an earlier status report may have expired or been revoked, so try once more with a new login.
      if !isNew { return report(error: error, since: since, warn: warn) }
      pause = Deadline(after: Self.pauseAfterRefusal)
      warn("The watch cannot write \(path), so it compares everything at each interval: \(failure.summary)")
      return nil
    }
  }

  /// Ends the status reports of `config apply -watch`, and revokes their token if it came from a login.
  /// - Parameter isForgotten: also deletes the server's record of the watch, so that it is not reported as silent.
  mutating func close(isForgotten: Bool) {
    if isForgotten { _ = try? session?.client.delete(path) }
    endSession()
  }

  private mutating func endSession() {
    if let client = session?.client { login.release(client) }
    session = nil
  }
}
