internal import Client
package import JSONText
internal import Primitives

/// A request to a server with a shared login. The runtime logs in first where that is necessary.
package struct ServerRequest: Sendable {
  package var login: LoginSettings
  package var method: String
  /// Below `/v1/`.
  package var path: String
  package var query: [(name: String, value: String)] = []
  package var body: JSONObject?
  /// The namespace of the server for this request.
  package var namespace = ""
  /// It only checks a credential that is delivered. So it spends no use of a limited token, and leads to a new login
  /// only if a lookup can tell that the token has ended.
  package var isCheck: Bool = false
  /// It only looks for the cause of an error. So it spends no use of a limited token, and leads to no new login.
  package var isOptional = false
  /// The metadata of a deleted or destroyed KV version is a response, although it comes with the status 404.
  package var acceptsDeletedVersion: Bool = false
  /// The path has a name from a list, which a tenant can choose.
  package var hasUntrustedPath: Bool = false
  /// Why the request replaces a credential. The plan of a handover tells this instead of sending the request.
  package var purpose: Purpose = .refresh

  package enum Purpose: Sendable {
    /// The credential is due, or its resource or Secret has changed.
    case refresh
    /// The credential ends with a login that this operator does not have.
    case foreignLease
    /// The response only shows whether such credentials have a lease. It is not delivered.
    case leaseTrial
    /// The new value takes the place of one that exists nowhere else.
    case irreplaceableValue
  }

  package init(_ login: LoginSettings, _ method: String, _ path: String, body: JSONObject? = nil) {
    self.login = login
    self.method = method
    self.path = path
    self.body = body
    namespace = login.namespace
  }

  /// The same request in the namespace that a resource names. Without one, it stays in that of the login.
  package func inNamespace(_ name: String) -> ServerRequest {
    var request = self
    if !name.isEmpty { request.namespace = name }
    return request
  }

  package var completePath: String { Self.completePath(path, in: namespace) }

  /// A path as the root namespace names it.
  package static func completePath(_ path: String, in namespace: String) -> String {
    NamespaceSpelling.prefix(namespace) + path
  }
}

/// A response with status 2xx.
package struct ServerResponse: Sendable {
  package var status: Int
  /// The whole envelope; empty without a body.
  package var json: JSONObject
  /// Changes when the operator logs in again. Leases end with the token that made them.
  package var tokenID: String
  /// The length of the body.
  package var bytes: Int

  package init(status: Int, json: JSONObject, tokenID: String = "", bytes: Int = 0) {
    self.status = status
    self.json = json
    self.tokenID = tokenID
    self.bytes = bytes
  }

  /// Whether it has a lease or a token, which end with the token of the request.
  package var endsWithToken: Bool {
    json["lease_id"]?.stringValue?.isEmpty == false || json["auth"]?["client_token"]?.stringValue?.isEmpty == false
  }

  package var data: JSONObject? { json["data"]?.objectValue }

  /// The data of a read. The server has a status of its own for what is absent, so a success without data is an error.
  package func requiredData(of path: String) throws(Interruption) -> JSONObject {
    guard let data else { throw .server(.unrecognized(status: status, "the response for \(path) has no data")) }
    return data
  }
}

/// Why a request to a server failed.
package enum ServerError: Error, Sendable, Equatable, CustomStringConvertible {
  /// Credentials or connection settings are missing or wrong, so the server gave no usable response.
  case configuration(String)
  /// The server refused the login.
  case login(status: Int, String)
  /// The server refused the request.
  case refused(status: Int, String)
  /// The server itself says that nothing is at the path. No other error confirms that.
  case absent(String)
  /// The response is not in the form of the server's. It can be that of a proxy, so it confirms nothing.
  case unrecognized(status: Int, String)
  /// The server is sealed, or there is no response. The runtime watches for its return.
  case unavailable(address: String, status: Int, String)

  package var description: String {
    switch self {
    case .configuration(let text), .login(_, let text), .refused(_, let text), .unavailable(_, _, let text),
      .absent(let text), .unrecognized(_, let text):
      text
    }
  }

  package var status: Int {
    switch self {
    case .configuration: 0
    case .absent: 404
    case .login(let status, _), .refused(let status, _), .unavailable(_, let status, _), .unrecognized(let status, _):
      status
    }
  }

  /// The server has looked at the request and said no. Its own failures and rate limits say nothing about a token.
  package var isRejection: Bool {
    if case .refused(let status, _) = self { [400, 401, 403].contains(status) } else { false }
  }

  /// The same error, with what to change before it.
  package func explained(by cause: String?) -> ServerError {
    guard let cause else { return self }
    let lines = description.utf8.split(separator: UInt8(ascii: "\n")).map { String(decoding: $0, as: UTF8.self) }
    return described(as: "\(cause) (\(lines.map { $0.trimmingWhitespace() }.joined(separator: " ")))")
  }

  /// The same error with another text.
  package func described(as text: String) -> ServerError {
    switch self {
    case .configuration: .configuration(text)
    case .login(let status, _): .login(status: status, text)
    case .refused(let status, _): .refused(status: status, text)
    case .absent: .absent(text)
    case .unrecognized(let status, _): .unrecognized(status: status, text)
    case .unavailable(let address, let status, _): .unavailable(address: address, status: status, text)
    }
  }
}
