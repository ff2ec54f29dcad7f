internal import Glibc

/// Certificates, beside what a signature, its check and a durable write take.
extension Bench {
  private static let unstored = "certificate, not stored"
  private static let stored = "certificate, stored"
  static let signature = "sign, ECDSA P-256"
  static let verification = "verify, ECDSA P-256"
  private static let revocations = 500
  private static let listEntries = 50_000

  func certificateWorks(_ client: Client) throws -> [Work] {
    for mount in ["pki", "requests"] { try client.done("POST", "/v1/sys/mounts/\(mount)", "{\"type\":\"pki\"}") }
    try client.done(
      "POST", "/v1/pki/root/generate/internal", "{\"common_name\":\"Bench\",\"key_type\":\"ec\",\"key_bits\":256}")
    let generated = try client.done(
      "POST", "/v1/requests/intermediate/generate/internal",
      "{\"common_name\":\"web.shop.example\",\"key_type\":\"ec\",\"key_bits\":256}")
    guard let csr = generated.text("csr") else { throw Problem("pki gave no certificate request") }
    let role = "\"allowed_domains\":\"shop.example\",\"allow_subdomains\":true,\"key_type\":\"any\",\"ttl\":\"24h\""
    let body = "{\"common_name\":\"web.shop.example\",\"csr\":\"\(csr)\"}"
    return try [(Self.unstored, "unstored", true), (Self.stored, "stored", false)].map { name, path, noStore in
      try client.done("POST", "/v1/pki/roles/\(path)", "{\(role),\"no_store\":\(noStore)}")
      return Work(name: name, requests: [request("POST", "/v1/pki/sign/\(path)", token: client.token, body: body)])
    }
  }

  func compareCertificates(_ works: [Work], _ results: [[Measurement]]) {
    func cost(_ name: String) -> Double? {
      works.firstIndex { $0.name == name }.map { median(results[$0].map(\.cost)) }
    }
    guard let signature = cost(Self.signature), let verification = cost(Self.verification), signature > 0,
      let unstored = cost(Self.unstored), let stored = cost(Self.stored), let write = cost(Self.durableWrite)
    else { return }
    print(
      "a certificate takes \(text(unstored / (signature + verification), 2)) times the CPU of a signature and its check"
        + " (goal 1.2); storing it takes \(text((stored - unstored) / max(write, 1), 2)) durable writes more (goal 1)")
  }

  /// Memory with many certificates, and how long revocations take.
  func manyCertificates() throws {
    guard certificates > 0, only.isEmpty || "certificates".contains(only) else { return }
    try inFolder("certificates").measureManyCertificates()
  }

  private func measureManyCertificates() throws {
    let (server, client) = try freshServer()
    defer { server.stop() }
    guard let issue = try certificateWorks(client).last?.requests.first else { return }
    let few = min(10_000, certificates)
    var serials: [String] = []
    func fill(_ count: Int) throws {
      truncateAudit()
      let load = LoadGenerator(connections: connections, seconds: 36_000, limit: count)
      let keep: ([UInt8]) -> Void = { body in
        if serials.count < Self.listEntries, let serial = Client.text("serial_number", in: body) {
          serials.append(serial)
        }
      }
      _ = try load.run(against: server, expecting: 200, responded: keep) { _ in issue }
      // What is not needed goes back to the system every ten seconds.
      sleep(12)
    }
    try fill(few)
    let before = server.ownMegabytes
    try fill(certificates - few)
    print(
      "\n\(certificates) certificates: \(text(max(0, server.ownMegabytes - before), 1)) MB more private memory than with"
        + " \(few) (goal 16)")

    let one = LoadGenerator(connections: 1, seconds: 600, limit: Self.revocations)
    let written = try one.run(against: server, expecting: 200) {
      request("POST", "/v1/kv/data/c\($0)", token: client.token, body: Self.secret($0))
    }
    let revoke: LoadGenerator.Source = {
      let body = "{\"serial_number\":\"\(serials[$0 % serials.count])\"}"
      return request("POST", "/v1/pki/revoke", token: client.token, body: body)
    }
    let revoked = try one.run(against: server, expecting: 200, revoke)
    print(
      "a revocation takes \(text(revoked.percentile(0.5) / written.percentile(0.5), 2)) times as long as a durable write"
        + " (median, goal 1.5)")
    _ = try LoadGenerator(connections: connections, seconds: 600, limit: serials.count)
      .run(against: server, expecting: 200, revoke)
    try readsDuringListBuilds(server, token: client.token, entries: serials.count)
  }

  /// One client reads a secret of another mount while a second one lets the server build its CRL again and again.
  private func readsDuringListBuilds(_ server: ServedProcess, token: String?, entries: Int) throws {
    let read = request("GET", "/v1/kv/data/c0", token: token)
    func p99() throws -> Double {
      truncateAudit()
      return try LoadGenerator(connections: 1, seconds: seconds).run(against: server, expecting: 200) { _ in read }
        .percentile(0.99) * 1000
    }
    // `rotate` only marks the list as outdated. The next read builds it.
    let address = "http://127.0.0.1:\(server.port)/v1/pki"
    let script = folder + "/lists.lua"
    try writeFile(
      """
      local isRead = true
      function request()
        isRead = not isRead
        return wrk.format("GET", isRead and "/v1/pki/crl" or "/v1/pki/crl/rotate")
      end
      """, to: script, mode: 0o600)
    let client = try Client(port: server.port, token: token)
    try client.done("GET", "/v1/pki/crl/rotate")
    let began = now()
    try client.done("GET", "/v1/pki/crl/pem")
    let build = now() - began
    var (idle, busy): ([Double], [Double]) = ([], [])
    for _ in 0..<rounds {
      server.awaitIdle()
      idle.append(try p99())
      let builder = try ServedProcess(
        ["wrk", "-t1", "-c1", "-d1h", "-s", script, "-H", "X-Vault-Token: \(token ?? "")", address], port: 0,
        log: folder + "/wrk.log")
      defer { builder.kill() }
      busy.append(try p99())
    }
    print(
      "a CRL with \(entries) entries takes \(text(build, 2)) s; meanwhile the p99 of another mount is"
        + " \(text(median(busy), 2)) ms, and \(text(median(idle), 2)) ms otherwise (goal 1.5 times)")
  }
}
