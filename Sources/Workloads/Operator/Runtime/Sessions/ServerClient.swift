internal import Client
internal import HTTPClientAPI
internal import JSONText
internal import Primitives
internal import Reconciliation
internal import SecretMemory

/// Sends requests to Coffer and Vault servers, and turns their errors into `ServerError`.
struct ServerClient: Sendable {
  private static let timeout = TimeSpan.seconds(15)
  /// For the timeouts of resources. A request holds a worker.
  private static let maxTimeout = TimeSpan.seconds(60)

  let http: any HTTPClient

  struct Call {
    var connection: ServerConnection
    var method: String
    /// Below `/v1/`.
    var path: String
    var query: [(name: String, value: String)] = []
    var body: JSONObject?
    var namespace = ""
    var token: SecretBytes?
    var headers: StringMap<String> = [:]
    /// The client's certificate and key in PEM.
    var certificate: (chain: String, key: SecretBytes)?
    /// Of the object that waits for the response.
    var limit: WorkLimit?
    /// Asks for the state of the server, which comes without an envelope.
    var isForStatus = false
    var acceptsDeletedVersion: Bool = false
    var pendingRequests: PendingRequests?
    /// False if a repetition after a broken connection could create or write something twice.
    var isIdempotent: Bool = true
  }

  struct Response {
    var status: Int
    var json: JSONObject
    var bytes: Int
  }

  /// Secrets have at most one megabyte, but folders can have many names.
  private static let maxResponseBytes = 4 << 20

  /// Returns the server's responses with status 2xx; throws for all others.
  func send(_ call: Call) throws(ServerError) -> Response {
    let request = try Self.request(call)
    let response: OutboundResponse
    do throws(HTTPClientError) {
      response =
        if let pending = call.pendingRequests { try pending.send(request, with: http) } else { try http.send(request) }
    } catch {
      if let reason = call.limit?.reached { throw .configuration(reason) }
      let text = "\(call.method) \(Self.shown(request.url)): \(error)"
      switch error.kind {
      // Resources with other settings can reach the same server.
      case .invalidRequest, .tls, .tooLarge: throw .configuration(text)
      case .unreachable, .timeout, .interrupted:
        throw .unavailable(address: call.connection.address, status: 0, text)
      }
    }
    let status = response.status
    if let pending = PendingApproval(response, to: request) { throw .refused(status: status, pending.description) }
    let body = ResponseBody(response.body)
    if (200..<300).contains(status) {
      switch body {
      case .envelope(let json): return Response(status: status, json: json, bytes: response.body.count)
      case .object(let json) where call.isForStatus:
        return Response(status: status, json: json, bytes: response.body.count)
      case .other where body.fitsSuccess(status: status): return Response(status: status, json: [:], bytes: 0)
      default: break
      }
    }
    if status == 404, call.acceptsDeletedVersion, case .envelope(let json) = body {
      return Response(status: status, json: json, bytes: response.body.count)
    }
    var text = "\(call.method) \(Self.shown(request.url)), Code: \(status)"
    if status == 404, body.confirmsAbsence { throw .absent(text) }
    if let errors = body.objections, !errors.isEmpty { text += ", Errors: " + errors.joined(separator: "; ") }
    if (502...504).contains(status) { throw .unavailable(address: call.connection.address, status: status, text) }
    if status >= 400, body.objections != nil { throw .refused(status: status, text) }
    throw .unrecognized(status: status, text + ": the response is not one of the server; check the proxies before it")
  }

  /// Makes each request to a server. It follows no redirect, which would take a login to another address.
  static func request(_ call: Call) throws(ServerError) -> OutboundRequest {
    if let reason = call.limit?.reached { throw .configuration(reason) }
    var url = try url(call.connection.address, SessionPath(call.path))
    if !call.query.isEmpty {
      url +=
        "?"
        + call.query.map { "\(PercentEncoding.encode($0.name))=\(PercentEncoding.encode($0.value))" }
        .joined(separator: "&")
    }
    var request: OutboundRequest = .api(call.method, url, token: call.token, namespace: call.namespace, body: call.body)
    request.headers += call.connection.headers.merging(call.headers) { $1 }.map { ($0.key, $0.value) }
    request.tls.authorities = call.connection.authorities
    request.tls.authorityFile = call.connection.authorityFile
    request.tls.serverName = call.connection.serverName
    request.tls.skipsVerification = call.connection.skipsVerification
    if let certificate = call.certificate {
      request.tls.certificate = certificate.chain
      request.tls.key = certificate.key
    }
    request.isIdempotent = call.isIdempotent
    request.limits.responseBytes = maxResponseBytes
    request.limits.total = call.connection.timeout.flatMap { $0 > .zero ? min($0, maxTimeout) : nil } ?? timeout
    if let limit = call.limit { request.isObsolete = { limit.reached != nil } }
    request.limits.connect = min(request.limits.connect, request.limits.total ?? request.limits.connect)
    return request
  }

  private static func url(_ address: String, _ path: SessionPath) throws(ServerError) -> String {
    guard SessionPath.isPlain(address), !address.contains("?"), !address.contains("#") else {
      throw .configuration("the server's address must not have ?, #, or . or .. as a folder")
    }
    return "\(address)/v1/\(path.encoded)"
  }

  /// Without a query, which can name fields of secrets.
  private static func shown(_ url: String) -> String { String(url.prefix { $0 != "?" }) }
}
