internal import Backups
internal import Client
internal import CommandFramework
internal import Files
internal import Gateway
internal import Glibc
internal import HTTPClientAPI
internal import HTTPServer
internal import JSONText
internal import Kernel
internal import MemoryStore
internal import Primitives
internal import SecretMemory
internal import ServerConfiguration
internal import ServerLogging
internal import ServerMetrics

/// An unsealed in-memory node with the data of a snapshot, for drills and offline reads. It cannot call other systems.
struct SnapshotCopy {
  private let node: Node
  private let token: SecretBytes

  init(_ snapshot: VerifiedSnapshot) throws {
    var settings = NodeSettings(
      version: Version.number, buildDate: Version.buildDate, storageType: "inmem")
    settings.isDrill = true
    settings.enforcesQuotas = false
    let composition = Composition(
      engineTypes: Parts.engines, auditDeviceTypes: DiscardingAuditDevice.types, seals: SealParts.shamir,
      store: MemoryStore(), backups: SnapshotScheduler.factory(), storageStatus: nil, cluster: nil, clock: .system,
      random: .system, log: .silent,
      metrics: MetricsRegistry(), http: UnavailableHTTPClient(), reload: { _ in })
    node = try Node(composition, settings: settings)
    token = try node.restorer.openCopy(of: snapshot)
  }

  var clusterID: String { node.state?.cluster.id ?? "" }
  private var tokenText: String { token.withBytes { String(decoding: $0, as: UTF8.self) } }

  /// A client of the copy, with a root token.
  func client(_ environment: CommandEnvironment, namespace: String = "") throws -> APIClient {
    var configuration = ClientConfiguration(address: try ServerAddress(InProcessClient.address))
    configuration.token = tokenText
    configuration.namespace = namespace
    configuration.retries.limit = 0
    return APIClient(
      configuration, http: InProcessClient(node) { false }, random: environment.random, sleep: environment.sleep)
  }

  /// The mounts of the root namespace: path, type, and the number of secrets in a KV engine.
  func mounts(_ environment: CommandEnvironment) throws -> [(path: String, type: String, secrets: Int?)] {
    let client = try client(environment)
    func count(_ folder: String) throws -> Int {
      let names = try client.list(folder)?.data?["keys"]?.arrayValue?.compactMap(\.stringValue) ?? []
      return try names.reduce(0) { $0 + ($1.hasSuffix("/") ? try count(folder + $1) : 1) }
    }
    var found: [(path: String, type: String, secrets: Int?)] = []
    for (route, prefix) in [("sys/mounts", ""), ("sys/auth", "auth/")] {
      for mount in try client.read(route)?.data?.members ?? [] {
        let type = mount.value["type"]?.stringValue ?? ""
        if ["system", "cubbyhole", "identity", "token"].contains(type) { continue }
        let area = mount.value["options"]?["version"] == "2" ? "metadata/" : ""
        found.append((prefix + mount.name, type, type == "kv" ? try count(mount.name + area) : nil))
      }
    }
    return found
  }

  /// Runs a program that can reach the snapshot's in-memory copy at a Unix socket which only the current user can open.
  /// - Returns: the program's exit status.
  func serve(_ words: [String], _ environment: CommandEnvironment) throws -> Int32 {
    let base =
      environment.variables["TMPDIR"].flatMap { $0.hasPrefix("/") && $0.utf8.count < 64 ? $0 : nil } ?? "/tmp"
    let folder = base + "/coffer-" + Hex.encode(environment.random.bytes(8))
    guard mkdir(folder, 0o700) == 0 else { throw FileFailure(.write, folder) }
    defer { Folder.removeTree(folder) }
    let server = try HTTPServer(
      listeners: [ListenerSettings(address: .unix(path: folder + "/socket", mode: 0o600))], limits: ServerLimits(),
      handler: HTTPGateway(node: node, listeners: [ListenerBehaviour()]), log: { _, _ in })
    try server.start()
    defer { server.stop(grace: .zero) }
    var variables = environment.variables
    // Remove the agent and proxy variables, which would send the program to the real server instead of the in-memory
    // node that serves the snapshot.
    for name in ["AGENT_ADDR", "PROXY_ADDR", "HTTP_PROXY"] { variables["VAULT_" + name] = nil }
    variables["VAULT_ADDR"] = "unix://\(folder)/socket"
    variables["VAULT_TOKEN"] = tokenText
    switch environment.runInteractively(words[0], Array(words.dropFirst()), variables) {
    case .success(let status): return status
    case .failure(let error): throw CommandFailure(status: error.isNotFound ? 127 : 126, "\(error)")
    }
  }

  /// The copy's devices write nothing.
  func declareAuditDevices(of configuration: ServerConfiguration) throws {
    try node.lifecycle.declare(auditDevices: ConfiguredServer.auditDevices(configuration))
  }

  func close() { node.lifecycle.seal() }
}
