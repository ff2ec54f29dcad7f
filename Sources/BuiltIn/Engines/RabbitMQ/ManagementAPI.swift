internal import HTTPClientAPI
internal import JSONText
internal import LoginBrakes
internal import ManagedAccounts
internal import Primitives
internal import SecretMemory

/// Requests to RabbitMQ's management API.
struct ManagementAPI: Sendable {
  /// For all requests of one value together, so that the number of virtual hosts does not matter.
  private static let timeLimit = TimeSpan.seconds(60)
  private static let requestTimeLimit = TimeSpan.seconds(20)
  /// Prevents that the creation of a user changes an existing one.
  private static let onlyIfNew = (name: "If-None-Match", value: "*")

  private let connection: BrokerRecord
  private let http: any HTTPClient
  private let end: Deadline
  /// RabbitMQ can check passwords in a directory that locks accounts.
  let brake: LoginBrake

  init(_ connection: BrokerRecord, http: any HTTPClient, refused: RefusedLogins) {
    brake = refused.brake(for: [connection.url, connection.username], passwords: [connection.password])
    self.connection = connection
    self.http = RetryingClient(http) { request in !request.headers.contains { $0.name == Self.onlyIfNew.name } }
    end = Deadline(after: Self.timeLimit)
  }

  /// Checks that the login works and is an administrator's.
  func verify() throws(AccountError) {
    // 404: another system authenticates this user.
    try send("GET", "users/" + Self.segment(connection.username), accepting: 404)
  }

  func createUser(_ name: String, _ password: SecretBytes, _ role: RabbitMQRoleRecord) throws(AccountError) {
    let text = password.withBytes { String(decoding: $0, as: UTF8.self) }
    try send(
      "PUT", "users/" + Self.segment(name), ["password": .string(text), "tags": .string(role.tags)],
      headers: [Self.onlyIfNew])
    do throws(AccountError) { try permit(name, role) } catch {
      var error = error
      if error.effect == .none { error.effect = .partial }
      throw error
    }
  }

  private func permit(_ name: String, _ role: RabbitMQRoleRecord) throws(AccountError) {
    for host in role.hosts.members {
      try send("PUT", "permissions/\(Self.segment(host.name))/\(Self.segment(name))", host.value.objectValue)
    }
    for host in role.topics?.members ?? [] {
      for exchange in host.value.objectValue?.members ?? [] {
        var permission = exchange.value.objectValue ?? [:]
        permission["exchange"] = .string(exchange.name)
        try send("PUT", "topic-permissions/\(Self.segment(host.name))/\(Self.segment(name))", permission)
      }
    }
  }

  func deleteUser(_ name: String) throws(AccountError) {
    try send("DELETE", "users/" + Self.segment(name), accepting: 404)
  }

  private static func segment(_ name: String) -> String { PercentEncoding.encode(name) }

  /// - Parameter accepted: a status that is not an error, besides 2xx.
  private func send(
    _ method: String, _ path: String, _ body: JSONObject? = nil, headers: [(name: String, value: String)] = [],
    accepting accepted: Int? = nil
  ) throws(AccountError) {
    var request = OutboundRequest(method, "\(connection.url)/api/\(path)", headers: headers)
    let login = connection.password.withBytes { Base64.encode(Array("\(connection.username):".utf8) + $0) }
    request.headers.append((name: "Authorization", value: "Basic " + login))
    if let body {
      request.body = JSONText(body).bytes
      request.headers.append((name: "Content-Type", value: "application/json"))
    }
    let remaining = end.remaining
    guard remaining > .zero else { throw AccountError("RabbitMQ is too slow", isUnavailable: true) }
    request.limits.total = min(Self.requestTimeLimit, remaining)
    request.limits.responseBytes = 1 << 20
    let response: OutboundResponse
    do throws(HTTPClientError) { response = try http.send(request) } catch {
      throw AccountError(error, "no response from RabbitMQ: \(error.description)")
    }
    if (200..<300).contains(response.status) || response.status == accepted { return brake.clear() }
    let error = Self.refusal(response)
    if response.status == 401 { brake.noteRefusal(error.message) }
    throw error
  }

  private static func refusal(_ response: OutboundResponse) -> AccountError {
    switch response.status {
    case 401, 403:
      AccountError(
        "RabbitMQ refuses the username or password of the connection, or this user is not an administrator "
          + "(status \(response.status))", isUnavailable: true)
    case 412: AccountError("RabbitMQ has a user with this name already", isNameTaken: true)
    default:
      AccountError(
        "RabbitMQ refused the request with status \(response.status): \(reason(response.body))",
        effect: AccountError.Effect(ofFailure: response.status),
        isUnavailable: response.status == 429 || response.status >= 500)
    }
  }

  /// The `reason` is a string, or a list that begins with one.
  private static func reason(_ body: [UInt8]) -> String {
    let object = try? JSONParser.parse(body)
    let reason = object?["reason"]?.stringValue ?? object?["reason"]?.arrayValue?.first?.stringValue
    return String(decoding: (reason ?? "unknown reason").utf8.prefix(500), as: UTF8.self)
  }
}
