internal import EngineAPI
internal import Primitives

extension Exchange {
  /// Engines whose own records expire. All others deal in the times of other systems, such as those of certificates.
  private static let typesWithExpiries: StringSet = [BuiltinMounts.system, "token", "approle", "kv"]

  /// The time of the request for its engine. See `NodeTime`.
  var timeOfCall: Timestamp {
    let calendar = node.time.calendar
    let usesExpiryTime =
      calendar >= request.received || Self.typesWithExpiries.contains(mountSnapshot?.entry.type ?? "")
    return usesExpiryTime ? request.received : calendar
  }

  /// Tidying deletes for good what only seems to have expired.
  func refuseTidyingAhead() throws(EngineError) {
    guard operation.isWrite, rest == "tidy" || rest.hasPrefix("tidy/") || rest == "leases/tidy", captures.isEmpty,
      node.time.isAhead
    else { return }
    throw .busy("the clock has jumped ahead, so nothing is tidied until it is trusted", retryAfterSeconds: 60)
  }
}
