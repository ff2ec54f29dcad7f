internal import EngineAPI
internal import Primitives

extension Exchange {
  /// The time of the request for its engine. See `NodeTime`.
  var timeOfCall: Timestamp {
    mount?.type.hasExpiries == true ? request.received : min(request.received, node.time.calendar)
  }

  /// Tidying deletes for good what only seems to have expired.
  func refuseTidyingAhead() throws(EngineError) {
    guard traits.contains(.deletesByAge), node.time.isAhead else { return }
    throw .busy("the clock has jumped ahead, so nothing is tidied until it is trusted", retryAfterSeconds: 60)
  }
}
