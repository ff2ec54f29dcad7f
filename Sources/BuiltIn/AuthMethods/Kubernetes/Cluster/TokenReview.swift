internal import EngineAPI
internal import HTTPClientAPI
internal import JSONText
internal import Primitives

/// The API server's opinion about a token (TokenReview in authentication.k8s.io/v1).
struct TokenReview: Sendable, Equatable {
  let isAuthenticated: Bool
  let error: String
  let username: String
  let uid: String
  /// Those of the requested audiences that the token has.
  let audiences: [String]

  /// Nil if the response is not a TokenReview.
  init?(_ response: [UInt8]) {
    guard let status = (try? JSONParser.parse(response))?["status"]?.objectValue else { return nil }
    isAuthenticated = status["authenticated"]?.boolValue ?? false
    error = status["error"]?.stringValue ?? ""
    username = status["user"]?["username"]?.stringValue ?? ""
    uid = status["user"]?["uid"]?.stringValue ?? ""
    audiences = status["audiences"]?.arrayValue?.compactMap(\.stringValue) ?? []
  }

  /// Why this is not the confirmation that a token is the account's and has one of the audiences. Nil if it is.
  func objection(to account: ServiceAccount, audiences requested: [String]) -> String? {
    if !error.isEmpty { return error }
    if !isAuthenticated { return "the token is not valid" }
    if username != account.username { return "the token belongs to \(username)" }
    if uid != account.uid { return "the ServiceAccount has another UID" }
    let hasAudience = requested.isEmpty || audiences.contains { requested.contains($0) }
    return hasAudience ? nil : "the token does not have the audience"
  }
}

extension APIServer {
  /// - Parameter audiences: empty for the API server's own.
  func requestReview(_ token: String, audiences: [String]) throws(EngineError) -> OutboundResponse {
    var spec: JSONObject = ["token": .string(token)]
    if !audiences.isEmpty { spec["audiences"] = .strings(audiences) }
    return try post(
      "/apis/authentication.k8s.io/v1/tokenreviews",
      ["apiVersion": "authentication.k8s.io/v1", "kind": "TokenReview", "spec": .object(spec)])
  }

  /// Why the API server does not confirm the token. Nil if it does.
  func objection(to token: ServiceAccountToken, audiences: [String]) throws(EngineError) -> String? {
    let response = try requestReview(token.text, audiences: audiences)
    guard response.isSuccess else { return "the API server refused the review with status \(response.status)" }
    guard let review = TokenReview(response.body) else {
      http.noteUnusableResponse()
      return "the API server's response is not a TokenReview"
    }
    return review.objection(to: token.account, audiences: audiences)
  }

  /// - Throws: 403 if the API server does not confirm the token. The client does not learn the reason.
  func review(_ token: ServiceAccountToken, audiences: [String]) throws(EngineError) {
    guard let objection = try objection(to: token, audiences: audiences) else { return }
    log(
      "the Kubernetes API server does not confirm a token",
      ["account": token.account.username, "reason": String(decoding: objection.utf8.prefix(500), as: UTF8.self)])
    throw .denied.privatelyBecause("the Kubernetes API server does not confirm the token: " + objection)
  }
}
