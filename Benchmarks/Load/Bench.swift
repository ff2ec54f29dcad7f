internal import Glibc

/// The run of all measurements and its report.
struct Bench {
  var binary: String
  /// Where the server's files are; it is there already.
  var folder: String
  let seconds: Double
  let rounds: Int
  let connections: Int
  let secrets: Int
  let tokens: Int
  let leases: Int
  let certificates: Int
  /// Does only the works whose names contain this text.
  let only: String

  /// How many keys are read and written; each value has 100 bytes.
  static let keys = 1000
  /// As large as a read of one of them is answered.
  static let readBytes = 420

  func run() throws {
    if only == "cluster" { return try cluster() }
    if only == "large" { return try largeStore() }
    if only == "reports" { return try reports() }
    let startUp = try startUpTime()
    let (server, first) = try freshServer()
    sleep(2)
    let idle = server.memory
    let works = try works(first)
    print(
      "\(connections) connections, \(rounds) rounds of \(text(seconds, 0)) s each in turns; the medians of the rounds.")
    print("CPU: the server's microseconds for one request. Share: of what nginx (for RSA: openssl speed) does.\n")
    try measure(works, server)
    let loaded = server.memory
    // What is not needed goes back to the system every ten seconds.
    sleep(30)
    let afterRun = server.memory
    print("\nstart (development server, exec to the first answer)   \(text(startUp * 1000, 1)) ms      goal 50 ms")
    for (moment, memory) in [
      ("idle", idle), ("after the load", loaded), ("30 s later (goal: 25 MB above idle)", afterRun),
    ] {
      print("memory \(moment): \(text(memory.anonymous, 1)) MB anonymous, \(text(memory.files, 1)) MB of mapped files")
    }
    // The first connection has been idle for long.
    let client = try Client(port: server.port, token: first.token)
    try databaseLogins(server, client)
    // Last, because what they use up fills the storage.
    try tokenEnds(server, token: client.token)
    server.stop()
    try largeStore()
    if only.isEmpty { try reports() }
    try leaseStorm()
    try manyCertificates()
    try cluster()
  }

  /// The same measurements with an empty folder below this one.
  func inFolder(_ name: String) -> Bench {
    var bench = self
    bench.folder = folder + "/" + name
    mkdir(bench.folder, 0o700)
    return bench
  }

  /// A server with all that the works need.
  func served(mayLackEngines: Bool = false) throws -> (ServedProcess, [Work]) {
    let (server, client) = try freshServer()
    return (server, try works(client, mayLackEngines: mayLackEngines))
  }

  private var auditPath: String { folder + "/audit.log" }
  func truncateAudit() { truncate(auditPath, 0) }
  var serverCommand: [String] { [binary, "server", "-config=\(folder)/server.hcl"] }

  /// A server as users run it, initialised, with its root token in the client's hand and a mount `kv`.
  func freshServer() throws -> (ServedProcess, Client) {
    let port = freePort()
    try configure(port: port)
    let server = try ServedProcess(serverCommand, port: port, log: folder + "/server.log")
    try server.awaitHealth([501])
    let client = try Client(port: port)
    let initialized = try client.done("PUT", "/v1/sys/init", "{\"recovery_shares\":1,\"recovery_threshold\":1}")
    guard let root = initialized.text("root_token") else { throw Problem("init gave no token") }
    try server.awaitHealth()
    client.token = root
    try client.done("PUT", "/v1/sys/audit/file", "{\"type\":\"file\",\"options\":{\"file_path\":\"\(auditPath)\"}}")
    try client.done("POST", "/v1/sys/mounts/kv", "{\"type\":\"kv\",\"options\":{\"version\":\"2\"}}")
    return (server, client)
  }

  /// - Returns: the new process, and the seconds from its start until it is active.
  func restarted(_ server: ServedProcess, killing: Bool = false) throws -> (server: ServedProcess, seconds: Double) {
    if killing { server.kill() } else { server.stop() }
    truncateAudit()
    let began = now()
    let server = try ServedProcess(serverCommand, port: server.port, log: folder + "/server.log")
    try server.awaitHealth()
    return (server, now() - began)
  }

  private func configure(port: Int) throws {
    let key = (0..<32).map { _ in "0123456789abcdef".randomElement() ?? "0" }
    try writeFile(String(key), to: folder + "/seal.key", mode: 0o600)
    mkdir(folder + "/raft", 0o700)
    try writeFile(
      """
      storage "raft" {
        path = "\(folder)/raft"
        node_id = "one"
      }
      listener "tcp" {
        address = "127.0.0.1:\(port)"
        tls_disable = true
      }
      seal "static" {
        current_key_id = "bench"
        current_key = "file://\(folder)/seal.key"
      }
      disable_mlock = true
      api_addr = "http://127.0.0.1:\(port)"
      cluster_addr = "https://127.0.0.1:\(port + 1)"
      """, to: folder + "/server.hcl", mode: 0o600)
  }

  /// The median of eleven starts.
  private func startUpTime() throws -> Double {
    var times: [Double] = []
    for _ in 0..<11 {
      let port = freePort()
      let began = now()
      let server = try ServedProcess(
        [binary, "server", "-dev", "-dev-no-store-token", "-dev-listen-address=127.0.0.1:\(port)"], port: port,
        log: folder + "/dev.log")
      try server.awaitHealth()
      times.append(now() - began)
      server.kill()
    }
    return times.sorted()[5]
  }

  func text(_ value: Double, _ digits: Int) -> String {
    // Memory can shrink between two measurements.
    if value < 0 { return "-" + text(-value, digits) }
    var scale = 1.0
    for _ in 0..<digits { scale *= 10 }
    let rounded = Int((value * scale).rounded())
    guard digits > 0 else { return String(rounded) }
    let fraction = String(rounded % Int(scale))
    return "\(rounded / Int(scale))." + String(repeating: "0", count: digits - fraction.count) + fraction
  }
}
