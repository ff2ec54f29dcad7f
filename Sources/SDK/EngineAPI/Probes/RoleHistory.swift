internal import JSONText
internal import Primitives

/// Decides from clients' requests whether one role keeps failing. A state machine without a clock.
struct RoleHistory: Sendable {
  /// Both together are more than the retries of a single command.
  private static let minimumFailures: Int = 3
  private static let minimumTime: TimeSpan = .seconds(10)
  private static let maxRequests: Int = 16
  private static let maxRequestBytes: Int = 1024

  private(set) var hasWorked: Bool = false
  /// The fields of the last requests that have succeeded. Other fields may be the client's own mistake.
  private var successfulRequests: [[UInt8]] = []
  private var failures: (count: Int, since: Timestamp)?

  mutating func noteSuccess(of fields: JSONObject) {
    hasWorked = true
    failures = nil
    // A one-time code proves nothing about its next use.
    if fields.isEmpty || fields["mfa_code"] != nil { return }
    let request = Self.request(fields)
    if request.count > Self.maxRequestBytes || successfulRequests.contains(request) { return }
    successfulRequests = successfulRequests.suffix(Self.maxRequests - 1) + [request]
  }

  /// - Returns: the time of the first failure, if the role keeps failing.
  mutating func noteFailure(of fields: JSONObject, now: Timestamp) -> Timestamp? {
    guard fields.isEmpty || successfulRequests.contains(Self.request(fields)) else { return nil }
    let count = (failures?.count ?? 0) + 1
    let since = min(failures?.since ?? now, now)
    failures = (count, since)
    return count >= Self.minimumFailures && now - since >= Self.minimumTime ? since : nil
  }

  mutating func forgetFailures() { failures = nil }

  private static func request(_ fields: JSONObject) -> [UInt8] { JSONText(sorting: .object(fields)).bytes }
}
