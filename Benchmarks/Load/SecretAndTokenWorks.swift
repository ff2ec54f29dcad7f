/// One kind of request.
struct Work {
  let name: String
  var reference = Reference.nginx
  var connections: Int?
  let requests: [[UInt8]]
}

extension Bench {
  /// Just under what a JSON string may have by default, 1 MiB.
  private static let largeValue = 1_040_000
  static let read: String = "KV v2 read"
  static let durableWrite = "KV v2 durable write"

  /// Everything that is measured beside nginx, with the mounts and keys that it needs.
  /// - Parameter mayLackEngines: leaves out what an older build cannot do.
  func works(_ client: Client, mayLackEngines: Bool = false) throws -> [Work] {
    try prepare(client)
    var works = secretAndTokenWorks(token: client.token)
    for group in [rightsWorks, loginWorks, transitWorks, signedTokenWorks, certificateWorks] {
      works += mayLackEngines ? (try? group(client)) ?? [] : try group(client)
    }
    return works
  }

  static func secret(_ number: Int) -> String {
    "{\"data\":{\"value\":\"\(String(repeating: "x", count: 90))\(number % 9_000_000_000 + 1_000_000_000)\"}}"
  }

  func prepare(_ client: Client) throws {
    for number in 0..<Self.keys { try client.done("POST", "/v1/kv/data/k\(number)", Self.secret(number)) }
    try client.done("POST", "/v1/kv/data/large", largeSecret)
  }

  private var largeSecret: String { "{\"data\":{\"value\":\"\(String(repeating: "y", count: Self.largeValue))\"}}" }

  func secretAndTokenWorks(token: String?) -> [Work] {
    let reads = (0..<Self.keys).map { request("GET", "/v1/kv/data/k\($0)", token: token) }
    let writes = (0..<Self.keys).map { request("POST", "/v1/kv/data/k\($0)", token: token, body: Self.secret($0)) }
    let creation = "{\"policies\":[\"default\"],\"ttl\":\"1h\"}"
    return [
      Work(name: "sys/health", requests: [request("GET", "/v1/sys/health", token: nil)]),
      Work(name: Self.read, requests: reads),
      Work(name: Self.durableWrite, requests: writes),
      Work(name: "token lookup-self", requests: [request("GET", "/v1/auth/token/lookup-self", token: token)]),
      Work(name: "token create", requests: [request("POST", "/v1/auth/token/create", token: token, body: creation)]),
      Work(name: "1 MiB value read", connections: 8, requests: [request("GET", "/v1/kv/data/large", token: token)]),
      Work(
        name: "1 MiB value write", connections: 8,
        requests: [request("POST", "/v1/kv/data/large", token: token, body: largeSecret)]),
    ]
  }
}
