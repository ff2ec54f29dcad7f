internal import EngineAPI
internal import HTTPClientAPI
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import RequestRetries
internal import SecretMemory

/// Requests to the cluster's API server, each with a time limit. None changes anything, so all can be repeated.
struct APIServer: Sendable {
  let host: String
  /// PEM. Empty for the system's authorities.
  let authorities: String
  /// Nil for anonymous requests.
  let credential: SecretBytes?
  /// The same for reading namespaces and ServiceAccounts. A tenant never does that with the pod's token.
  let objectCredential: SecretBytes?
  let http: any HTTPClient
  var log: @Sendable (_ message: StaticString, _ details: StringMap<String>) -> Void

  func get(_ path: String, mediaType: String = "application/json") throws(EngineError) -> OutboundResponse {
    try send("GET", path, as: credential, accepting: mediaType)
  }

  func getObject(_ path: String) throws(EngineError) -> OutboundResponse {
    try send("GET", path, as: objectCredential, accepting: "application/json")
  }

  func post(_ path: String, _ object: JSONObject) throws(EngineError) -> OutboundResponse {
    try send("POST", path, as: credential, body: JSONText(object).bytes, accepting: "application/json")
  }

  private func send(
    _ method: String, _ path: String, as credential: SecretBytes?, body: [UInt8]? = nil, accepting mediaType: String
  ) throws(EngineError) -> OutboundResponse {
    var request = OutboundRequest(method, host + path, headers: [(name: "Accept", value: mediaType)], body: body)
    if let credential {
      let token = credential.withBytes { String(decoding: $0, as: UTF8.self) }
      request.headers.append((name: "Authorization", value: "Bearer " + token))
    }
    if body != nil { request.headers.append((name: "Content-Type", value: "application/json")) }
    request.tls.authorities = authorities
    request.limits.connect = .seconds(5)
    request.limits.total = .seconds(10)
    request.limits.responseBytes = 1 << 20
    do throws(HTTPClientError) {
      let response = try Retries.brief.endingAtTimeout.send(request, with: http)
      if !response.isSuccess {
        log(
          "the Kubernetes API server refused a request",
          ["request": "\(method) \(path)", "status": String(response.status), "message": Self.message(response)])
      }
      return response
    } catch {
      log("the Kubernetes API server did not respond", ["host": host, "error": error.description])
      throw EngineError(status: 502, messages: [Self.explanation(error.kind)])
    }
  }

  /// The client that logs in learns the kind of the failure. The details are in the server's log.
  private static func explanation(_ kind: HTTPClientError.Kind) -> String {
    switch kind {
    case .unreachable: "cannot reach the Kubernetes API server: check kubernetes_host"
    case .timeout: "the Kubernetes API server did not respond in time"
    case .tls: "no trusted TLS connection to the Kubernetes API server: check kubernetes_ca_cert"
    case .invalidRequest: "kubernetes_host is not valid, or not in the server's namespace_allowed_networks"
    case .tooLarge, .interrupted: "the Kubernetes API server sent no valid response"
    }
  }

  /// The message of a `Status` object, which API servers return with errors.
  private static func message(_ response: OutboundResponse) -> String {
    let message = (try? JSONParser.parse(response.body))?["message"]?.stringValue ?? ""
    return String(decoding: message.utf8.prefix(500), as: UTF8.self)
  }
}

extension OutboundResponse {
  var isSuccess: Bool { (200..<300).contains(status) }
}

extension KubernetesMethod {
  /// Coffer's own credential for the API server, with its name for people. Nil if there is none.
  func ownCredential(_ configuration: KubernetesLoginConfiguration) -> (token: SecretBytes, name: String)? {
    if let token = configuration.reviewerToken { return (token, "token_reviewer_jwt") }
    if let token = pod.folder(for: configuration)?.token() { return (token, "the pod's token") }
    return nil
  }

  /// - Parameter caller: the token that logs in. It is used if there is no other credential.
  func apiServer(_ configuration: KubernetesLoginConfiguration, caller: SecretBytes?) -> APIServer {
    let own = ownCredential(configuration)?.token
    let isBorrowed = context.access.isTenant && own != nil && configuration.reviewerToken == nil
    // With a tenant's authority, another server could pose as the cluster and get the pod's token.
    let usesPodsAuthorities = configuration.authorities.isEmpty || isBorrowed
    return APIServer(
      host: ClusterAccess.serverURL(configuration.host) ?? configuration.host,
      authorities: usesPodsAuthorities
        ? pod.folder(for: configuration)?.authorities() ?? "" : configuration.authorities,
      credential: own ?? caller, objectCredential: isBorrowed ? caller : own ?? caller, http: context.http,
      log: context.log)
  }
}
