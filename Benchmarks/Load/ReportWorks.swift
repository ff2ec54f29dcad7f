internal import Glibc

/// What reports and a mass revocation cost in a store with many tokens and entities.
extension Bench {
  private static let templatedPolicies: Int = 200

  func reports() throws {
    guard tokens > 0 else { return }
    try inFolder("reports").measureReports()
  }

  private func measureReports() throws {
    var (server, client) = try freshServer()
    defer { server.stop() }
    let root = client.token
    for number in 0..<Self.templatedPolicies {
      let rule = #"path \"kv/data/t\#(number)/{{identity.entity.name}}/*\" { capabilities = [\"read\"] }"#
      try client.done("PUT", "/v1/sys/policies/acl/t\(number)", #"{"policy":"\#(rule)"}"#)
    }
    try client.done("PUT", "/v1/sys/policies/acl/p", #"{"policy":"path \"kv/*\" { capabilities = [\"read\"] }"}"#)
    let entities = tokens * 49 / 100
    let written = try fill(entities, server) {
      request("POST", "/v1/identity/entity", token: root, body: #"{"name":"e\#($0)"}"#)
    }
    print("\n\(entities) entities written: \(written)")
    let revoked = tokens * 41 / 100
    _ = try fill(tokens, server) {
      let route = $0 < revoked ? "create-orphan" : "create"
      return request("POST", "/v1/auth/token/" + route, token: root, body: #"{"policies":["p"],"ttl":"24h"}"#)
    }
    server = try restarted(server).server
    server.awaitIdle()
    client = try Client(port: server.port, token: root)
    let before = server.ownMegabytes

    var began = now()
    try client.done("GET", "/v1/sys/doctor?quick=true")
    print("Home's checks, with \(Self.templatedPolicies) templated policies: \(text(now() - began, 2)) s (goal 0.2)")

    began = now()
    let peak = try peakOfFour("/v1/sys/policies/who-can?path=kv/data/app", server, token: root)
    print(
      "four who-can at once, \(tokens) tokens: \(text(now() - began, 1)) s, \(text(peak - before, 0)) MB more "
        + "anonymous memory (goal 30)")

    client = try Client(port: server.port, token: root)
    began = now()
    try client.done("PUT", "/v1/sys/leases/revoke-prefix/auth/token/create-orphan")
    print("revoke-prefix, \(revoked) tokens: \(text(now() - began, 1)) s (goal 5)")
    sleep(30)
    print("anonymous memory 30 s later: \(text(server.ownMegabytes - before, 0)) MB above the level before (goal 25)")
  }

  /// The most anonymous memory while four clients read a path.
  private func peakOfFour(_ path: String, _ server: ServedProcess, token: String?) throws -> Double {
    let url = "http://127.0.0.1:\(server.port)" + path
    let curl = try ServedProcess(
      ["curl", "-sS", "--fail", "--parallel", "--parallel-immediate", "-H", "X-Vault-Token: \(token ?? "")"]
        + (0..<4).flatMap { _ in [url, "-o", "/dev/null"] }, port: 0, log: folder + "/curl.log")
    var peak = server.ownMegabytes
    guard curl.awaitEnd(meanwhile: { peak = max(peak, server.ownMegabytes) }) == 0 else {
      throw Problem("\(path) failed: \(readFile(folder + "/curl.log"))")
    }
    return peak
  }
}
