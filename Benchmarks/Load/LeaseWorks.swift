internal import Glibc

/// The end of tokens, and many leases at once.
extension Bench {
  /// Each request ends a token of its own, made before the round.
  func tokenEnds(_ server: ServedProcess, token: String?) throws {
    let ends: [(name: String, status: Int, stock: Stock, path: String)] = [
      (
        "token revoke", 204,
        Stock(
          member: "client_token",
          request: request(
            "POST", "/v1/auth/token/create", token: token, body: "{\"policies\":[\"default\"],\"ttl\":\"1h\"}")),
        "/v1/auth/token/revoke-self"
      ),
      (
        "unwrap", 200,
        Stock(
          member: "token",
          request: request(
            "POST", "/v1/sys/wrapping/wrap", token: token, body: "{\"value\":\"v\"}",
            headers: "X-Vault-Wrap-TTL: 600\r\n")), "/v1/sys/wrapping/unwrap"
      ),
    ]
    // More than a server ends in that time.
    let enough = Int(15_000 * max(0.2, seconds))
    print("\n" + Self.line(Self.columns))
    for end in ends where only.isEmpty || end.name == only {
      var results: [Measurement] = []
      for _ in 0..<rounds {
        try end.stock.fill(enough, from: server, connections: connections)
        truncateAudit()
        let generator = LoadGenerator(connections: connections, seconds: seconds, limit: enough)
        let result = try generator.run(against: server, expecting: end.status) { number in
          request("POST", end.path, token: end.stock.tokens[number])
        }
        guard result.unexpected.isEmpty else { throw Problem("\(end.name) was answered \(result.unexpected)") }
        results.append(result)
      }
      print(Self.line([end.name] + cells(results)))
    }
  }

  /// Tokens for one round.
  private final class Stock {
    private let member: String
    private let request: [UInt8]
    private(set) var tokens: [String] = []

    init(member: String, request: [UInt8]) {
      self.member = member
      self.request = request
    }

    func fill(_ count: Int, from server: ServedProcess, connections: Int) throws {
      tokens = []
      let generator = LoadGenerator(connections: connections, seconds: 600, limit: count)
      let made = try generator.run(
        against: server, expecting: 200,
        responded: { body in if let token = Client.text(self.member, in: body) { self.tokens.append(token) } }
      ) { _ in self.request }
      guard made.unexpected.isEmpty, tokens.count == count else { throw Problem("tokens were not made") }
    }
  }

  /// What leases cost a server that has many of them, all due within the hour, so that it has to have them in mind.
  /// They are of one-time passwords for SSH, which need no other server to be given and taken back.
  func leaseStorm() throws {
    guard leases > 0, only.isEmpty || only == "leases" else { return }
    try inFolder("leases").measureLeases()
  }

  private func measureLeases() throws {
    var (server, client) = try freshServer()
    try prepare(client)
    try client.done("POST", "/v1/sys/mounts/ssh", "{\"type\":\"ssh\",\"config\":{\"default_lease_ttl\":\"50m\"}}")
    try client.done(
      "POST", "/v1/ssh/roles/r", "{\"key_type\":\"otp\",\"default_user\":\"u\",\"cidr_list\":\"192.0.2.0/24\"}")
    let token = client.token
    // A process that has just started has no memory left over from its work.
    server = try restarted(server).server
    server.awaitIdle()
    let empty = server.ownMegabytes
    let readsBefore = try readRate(server, token: token)

    let credentials = request("POST", "/v1/ssh/creds/r", token: token, body: "{\"ip\":\"192.0.2.7\"}")
    let given = try LoadGenerator(connections: connections, seconds: 1200, limit: leases)
      .run(against: server, expecting: 200) { _ in credentials }
    guard given.unexpected.isEmpty else { throw Problem("leases were answered \(given.unexpected)") }
    // The system has half a gigabyte of audit log to write, which is not the leases' doing.
    truncateAudit()
    sync()
    server.awaitIdle()
    let readsWith = try readRate(server, token: token)
    print(
      "\n\(leases) leases given: \(text(given.throughput, 0)) /s, p99 \(text(given.percentile(0.99) * 1000, 1)) ms;"
        + " resident memory \(text(server.residentMegabytes, 1)) MB, of it own \(text(server.ownMegabytes, 1)) MB")
    let again = try restarted(server)
    again.server.awaitIdle()
    let own = again.server.ownMegabytes
    let readsAgain = try readRate(again.server, token: token)
    print(
      "KV v2 reads: \(text(readsBefore, 0)) /s without leases, \(text(readsWith, 0)) /s with them,"
        + " \(text(readsAgain, 0)) /s after a new start with them")
    print(
      "start and unseal with \(leases) leases: \(text(again.seconds * 1000, 1)) ms (goal 1000 ms);"
        + " own memory \(text(own, 1)) MB, \(text((own - empty) * 1_048_576 / Double(leases), 0)) bytes a lease (goal 400)"
    )
    again.server.stop()
  }

  private func readRate(_ server: ServedProcess, token: String?) throws -> Double {
    let reads = (0..<Self.keys).map { request("GET", "/v1/kv/data/k\($0)", token: token) }
    let result = try LoadGenerator(connections: connections, seconds: max(2, seconds))
      .run(against: server, expecting: 200) { reads[$0 &* 7919 % Self.keys] }
    truncateAudit()
    return result.throughput
  }
}
