package import HTTPClientAPI
internal import JSONText
package import Primitives
internal import SecretMemory

/// The requests of one login that wait for approval, for programs that repeat what has failed. Each repetition would
/// call the approvers again, so it only asks for the result of the first request.
package final class PendingRequests: Sendable {
  /// The minimum time between a request that was not approved and the next one.
  private static let pause: TimeSpan = .hours(1)
  /// The operator looks at a resource again when it has written its Secret. That must not call the approvers.
  private static let reuse: TimeSpan = .seconds(30)
  private static let maxEntries: Int = 1000

  /// Without the token, which a login can replace every minute.
  private struct Key: Hashable {
    let texts: [ByteKey]
    let body: [UInt8]?

    init(_ request: OutboundRequest, intent: [UInt8]?) {
      texts = [request.method, request.url, request.header("x-vault-namespace") ?? ""].map(ByteKey.init)
      body = intent ?? request.body
    }
  }

  private struct Entry {
    let accessor: String
    let end: Timestamp
    /// Nil when the request can no longer be approved.
    var token: SecretBytes?
    /// What repetitions get.
    var response: OutboundResponse
  }

  private let clock: WallClock
  private let entries: Locked<[Key: Entry]> = Locked([:])

  package init(clock: WallClock) { self.clock = clock }

  /// - Parameter intent: as in `APIRequest`.
  package func send(
    _ request: OutboundRequest, intent: [UInt8]? = nil, with http: any HTTPClient
  ) throws(HTTPClientError) -> OutboundResponse {
    let now = clock.now()
    var key: Key { Key(request, intent: intent) }
    let pending: Entry? = entries.withLock { entries in
      if entries.isEmpty { return nil }
      entries = entries.filter { now < $0.value.end }
      return entries[key]
    }
    guard let entry = pending else {
      let response = try http.send(request)
      if let pending = PendingApproval(response, to: request) { hold(key, pending, response, at: now) }
      return response
    }
    guard let token = entry.token, let api = request.url.firstRange(of: "/v1/") else { return entry.response }
    var unwrap = request
    unwrap.method = "PUT"
    unwrap.url = String(request.url[..<api.upperBound]) + "sys/wrapping/unwrap"
    unwrap.body = []
    unwrap.isIdempotent = false
    unwrap.headers.removeAll { ["x-vault-token", "content-type"].contains($0.name.lowercased()) }
    unwrap.headers.append(("X-Vault-Token", token.withBytes { String(decoding: $0, as: UTF8.self) }))
    return outcome(try http.send(unwrap), of: entry, key, isRead: request.method == "GET")
  }

  private func hold(_ key: Key, _ pending: PendingApproval, _ response: OutboundResponse, at now: Timestamp) {
    let entry = Entry(
      accessor: pending.wrapping.accessor, end: now + max(Self.pause, .seconds(pending.wrapping.ttl)),
      token: SecretBytes(copying: pending.wrapping.token.utf8), response: response)
    entries.withLock { if $0.count < Self.maxEntries { $0[key] = entry } }
  }

  private func outcome(_ response: OutboundResponse, of entry: Entry, _ key: Key, isRead: Bool) -> OutboundResponse {
    let body = ResponseBody(response.body)
    if body.fitsSuccess(status: response.status) || response.status == 404 && body.confirmsAbsence {
      // Two resources must not share a lease.
      let isReusable = isRead && body.secret?.leaseID.isEmpty == true
      let result = Entry(accessor: entry.accessor, end: clock.now() + Self.reuse, token: nil, response: response)
      entries.withLock { $0[key] = isReusable ? result : nil }
      return response
    }
    let error: APIError = .refused(ResponseError(response, method: "PUT", url: "", namespace: ""))
    // A redirect would name the route for unwrapping, and the caller would send its own request there.
    if error.code == .needsFurtherApproval || (300..<400).contains(response.status) { return entry.response }
    guard error.isFromServer, [400, 403].contains(response.status) else { return response }
    let text =
      "the request needs approval, but \(entry.accessor) was denied, has expired or has failed (\(error.summary)); "
      + "restart this program to ask again now"
    let refusal = OutboundResponse(
      status: 400, headers: [], body: JSONText(["errors": .strings([text])] as JSONObject).bytes)
    entries.withLock { entries in
      entries[key]?.token = nil
      entries[key]?.response = refusal
    }
    return refusal
  }
}
