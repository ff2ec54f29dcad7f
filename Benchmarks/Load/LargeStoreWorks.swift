internal import Glibc

/// What many secrets and tokens cost: memory, lists, snapshots and starts.
extension Bench {
  func largeStore() throws {
    guard secrets > 0, only.isEmpty || only == "large" else { return }
    try inFolder("large").measureLargeStore()
  }

  private func measureLargeStore() throws {
    var (server, client) = try freshServer()
    defer { server.stop() }
    let token = client.token
    let empty = try ownMemoryAfterStart(&server)

    let written = try fill(secrets, server) {
      request("POST", "/v1/kv/data/many/k\($0)", token: token, body: Self.secret($0))
    }
    print("\n\(secrets) new secrets written: \(written)")
    let listing = request("LIST", "/v1/kv/metadata/many", token: token)
    let listed = try LoadGenerator(connections: 1, seconds: 600, limit: 5).run(against: server, expecting: 200) { _ in
      listing
    }
    print("their keys listed: \(text(listed.percentile(0.5) * 1000, 1)) ms")
    let withSecrets = try ownMemoryAfterStart(&server)
    print("own memory for them: \(text(max(0, withSecrets - empty), 1)) MB (goal 10 for a million)")
    try scan(server, token: token)
    try snapshot(server, token: token)

    let creation = request(
      "POST", "/v1/auth/token/create", token: token, body: "{\"policies\":[\"default\"],\"ttl\":\"24h\"}")
    print("\(tokens) tokens created: \(try fill(tokens, server) { _ in creation })")
    for (signal, killing) in [("SIGKILL", true), ("SIGTERM", false)] {
      let again = try restarted(server, killing: killing)
      server = again.server
      print("start and unseal after \(signal): \(text(again.seconds * 1000, 1)) ms (goal 200 ms)")
    }
    server.awaitIdle()
    let bytes = max(0, server.ownMegabytes - withSecrets) * 1_048_576 / Double(max(1, tokens))
    print("own memory for each token: \(text(bytes, 0)) bytes (goal 100)")
  }

  /// Each page starts at another place. The second token's filter runs for every name.
  private func scan(_ server: ServedProcess, token root: String?) throws {
    let client: Client = try Client(port: server.port)
    client.token = root
    let rule: String = #"capabilities = [\"read\", \"list\", \"scan\"]"#
    let filter: String = #"list_scan_response_keys_filter_path = \"kv/data/{{ .key }}\""#
    for (name, rule) in [("plain", rule), ("filtered", rule + #"\n"# + filter)] {
      try client.done("PUT", "/v1/sys/policies/acl/\(name)", #"{"policy":"path \"kv/*\" {\n\#(rule)\n}"}"#)
      let token: String? = try client.done("POST", "/v1/auth/token/create", #"{"policies":["\#(name)"]}"#)
        .text("client_token")
      let before: Double = server.ownMegabytes
      let pages: Measurement = try LoadGenerator(connections: 1, seconds: 600, limit: 400).run(
        against: server, expecting: 200
      ) {
        request("SCAN", "/v1/kv/metadata/?limit=1000&after=many/k\(100 + $0 * 2)", token: token)
      }
      guard pages.unexpected.isEmpty else { throw Problem("scans were answered \(pages.unexpected)") }
      print(
        "a page of 1,000 names of a \(name) scan: \(text(pages.percentile(0.5) * 1000, 1)) ms, p99 "
          + "\(text(pages.percentile(0.99) * 1000, 1)) ms, \(text(max(0, server.ownMegabytes - before), 1)) MB more "
          + "own memory (goals 20 ms, 10 MB)")
    }
  }

  /// A process that has just started has no memory left over from its work.
  private func ownMemoryAfterStart(_ server: inout ServedProcess) throws -> Double {
    server = try restarted(server).server
    server.awaitIdle()
    return server.ownMegabytes
  }

  /// - Returns: the rate and the response time, in words.
  func fill(_ count: Int, _ server: ServedProcess, _ source: LoadGenerator.Source) throws -> String {
    defer { truncateAudit() }
    let result = try LoadGenerator(connections: connections, seconds: 3600, limit: count)
      .run(against: server, expecting: 200, source)
    guard result.unexpected.isEmpty else { throw Problem("writes were answered \(result.unexpected)") }
    return "\(text(result.throughput, 0)) /s, p99 \(text(result.percentile(0.99) * 1000, 1)) ms"
  }

  private func snapshot(_ server: ServedProcess, token: String?) throws {
    let file = folder + "/snapshot"
    defer { unlink(file) }
    let before = server.ownMegabytes
    var maximum = before
    let began = now()
    let command = try ServedProcess(
      [
        "env", "VAULT_ADDR=http://127.0.0.1:\(server.port)", "VAULT_TOKEN=\(token ?? "")", binary, "operator", "raft",
        "snapshot", "save", file,
      ], port: 0, log: folder + "/snapshot.log")
    let status = command.awaitEnd { maximum = max(maximum, server.ownMegabytes) }
    guard status == 0 else { throw Problem("the snapshot failed: \(readFile(folder + "/snapshot.log"))") }
    print(
      "snapshot: \(text(now() - began, 1)) s, \(text(maximum - before, 1)) MB more own memory"
        + " (goals for a million: 6 s, 10 MB)")
  }
}
