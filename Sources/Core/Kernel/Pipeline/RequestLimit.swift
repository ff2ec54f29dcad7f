internal import EngineAPI
internal import JSONText
internal import Primitives

extension Exchange {
  /// The result of checking the rate limits, before the request is processed.
  struct RateLimitResult {
    var headers: [(name: String, value: String)] = []
    /// Set if the request exceeds a limit.
    var refusal: EngineError?
    var isRecorded = false
  }

  /// Nil if no rate limit applies to this request.
  func checkRateLimits() -> RateLimitResult? { countRequest().map(rateLimitResult) }

  /// Uses the counters of this node.
  func countRequest() -> Quotas.Finding? {
    guard state.quotas.hasRateLimits, node.settings.enforcesQuotas else { return nil }
    return state.quotas.count(
      path: path, in: namespace, mount: mountPoint, rest: rest, client: request.remoteAddress, role: { self.role },
      now: WallClock.monotonicNanoseconds())
  }

  func rateLimitResult(_ result: Quotas.Finding) -> RateLimitResult {
    let decision = result.decision
    var limit = RateLimitResult()
    limit.isRecorded = result.configuration.auditsRefusals
    if result.configuration.showsHeaders {
      let wait = decision.wait / 1_000_000_000 + (decision.wait % 1_000_000_000 == 0 ? 0 : 1)
      limit.headers = [
        ("X-Ratelimit-Limit", String(decision.limit)), ("X-Ratelimit-Remaining", String(decision.remaining)),
        ("X-Ratelimit-Reset", String(wait)),
      ]
      if !decision.isAllowed { limit.headers.append(("Retry-After", String(wait))) }
    }
    if !decision.isAllowed {
      limit.refusal = EngineError(
        status: 429, messages: ["request path \"\(path)\": rate limit quota exceeded"])
    }
    return limit
  }

  /// The role of a login; empty if there is none.
  private var role: String {
    guard traits.isSuperset(of: .login), !exceedsUnauthenticatedLimit else { return "" }
    if fields.isEmpty { fields = (try? readFields()) ?? [:] }
    guard let loginRole = route?.loginRole else { return namedRole }
    return (try? loginRole(call)) ?? ""
  }

  /// The role that the login request names; empty for none.
  var namedRole: String {
    guard traits.isSuperset(of: .login) else { return "" }
    if let name = captures["role"] ?? captures["username"] ?? captures["name"] { return name }
    return fields["role"].flatMap { try? Coercion.string($0) } ?? ""
  }

  func refuse(_ limit: RateLimitResult, _ refusal: EngineError) -> WireResponse {
    if limit.isRecorded && state.audit.isEnabled {
      let record = RequestRecord(self, broker: state.audit.broker)
      do {
        try record.request(refusal: refusal)
        try record.response(Outcome(failure: refusal))
      } catch { return failAudit() }
    }
    if loginAttempt != nil {
      // Reading a large body would cost what the limit is meant to save.
      if fields.isEmpty, !isLarge { fields = (try? readFields()) ?? [:] }
      recordRefusedLogin(refusal.privatelyBecause("rate limit quota exceeded"))
    }
    var response = Failures.response(to: refusal, log: node.log)
    response.headers += limit.headers
    return response
  }
}
