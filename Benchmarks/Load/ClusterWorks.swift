internal import Glibc

/// Three nodes of a cluster on this machine, in turns with a single one and nginx, and with those of another build.
extension Bench {
  private static let nodeCount = 3

  private enum Target { case nginx, single, leader, standby }

  /// One work on one server.
  private struct Trial: Hashable {
    let work: String
    let target: Target
    var hasOneClient: Bool = false
  }

  private struct Row {
    let name: String
    let trial: Trial
    /// What the rate is a share of.
    let whole: Trial
    /// In percent.
    let goal: Int?

    init(_ name: String, _ work: String, on target: Target, hasOneClient: Bool = false, goal: Int? = nil) {
      self.name = name
      self.goal = goal
      trial = Trial(work: work, target: target, hasOneClient: hasOneClient)
      whole =
        target == .single
        ? Trial(work: read, target: .nginx) : Trial(work: work, target: .single, hasOneClient: hasOneClient)
    }
  }

  /// The servers of one program, and their results in each round.
  private struct Build {
    let bench: Bench
    let nodes: [ServedProcess]
    let targets: [Target: (server: ServedProcess, works: [Work])]
    var results: [Trial: [Measurement]] = [:]
  }

  private static let clusterRows: [Row] = [
    Row("reads", read, on: .leader, goal: 75),
    Row("durable writes", durableWrite, on: .leader, goal: 60),
    Row("AppRole logins", appRoleLogin, on: .leader, goal: 75),
    Row("reads, one client", read, on: .leader, hasOneClient: true, goal: 45),
    Row("writes, one client", durableWrite, on: .leader, hasOneClient: true, goal: 55),
    Row("standby: reads", read, on: .standby),
    Row("standby: rate limit", limitedRead, on: .standby),
  ]
  private static let singleRows: [Row] = [
    Row("KV read", read, on: .single, goal: 45),
    Row("transit encrypt", encryption, on: .single, goal: 40),
    Row("durable write", durableWrite, on: .single, goal: 14),
    Row("AppRole login", appRoleLogin, on: .single, goal: 11),
  ]

  /// - Parameter other: the program of another build.
  func cluster(against other: String? = nil) throws {
    guard only.isEmpty || only == "cluster" else { return }
    let nginx: ServedProcess = try Nginx(folder: folder, answering: Self.readBytes).server
    defer { nginx.stop() }
    var builds: [Build] = []
    for program in [binary, other].compactMap({ $0 }) {
      var bench: Bench = inFolder("cluster\(builds.count)")
      bench.binary = program
      builds.append(try bench.startBuild(beside: nginx))
    }
    defer { for build in builds { for server in build.nodes + build.targets.values.map(\.server) { server.stop() } } }
    for build in builds { printIdleLoad(of: build) }
    let trials: [Trial] = (Self.singleRows + Self.clusterRows).flatMap { [$0.whole, $0.trial] }
    for round in 0..<rounds {
      for trial in trials {
        // Several rows share a trial.
        for place in builds.indices where builds[place].results[trial, default: []].count == round {
          let result: Measurement = try measure(trial, of: builds[place])
          builds[place].results[trial, default: []].append(result)
        }
      }
    }
    for build in builds {
      print("\n\(build.bench.binary): medians of \(rounds) rounds. CPU: of all nodes together.")
      printTable("three nodes", whole: "one node/s", Self.clusterRows, of: build)
      printTable("one node", whole: "nginx/s", Self.singleRows, of: build)
    }
  }

  private func startBuild(beside nginx: ServedProcess) throws -> Build {
    func prepared(_ client: Client) throws -> [Work] {
      try prepare(client)
      return try secretAndTokenWorks(token: client.token) + rightsWorks(client) + loginWorks(client)
    }
    let (single, client): (ServedProcess, Client) = try freshServer()
    let alone: [Work] = try prepared(client) + transitWorks(client)
    let (nodes, leader): ([ServedProcess], Client) = try clusterNodes()
    let together: [Work] = try prepared(leader)
    // Standbys begin to serve reads within a second, and the nodes compare their states once.
    sleep(4)
    let fixed: Work = Work(name: Self.read, requests: [request("GET", "/v1/kv/data/k1", token: client.token)])
    return Build(
      bench: self, nodes: nodes,
      targets: [
        .nginx: (nginx, [fixed]), .single: (single, alone), .leader: (nodes[0], together),
        .standby: (nodes[1], together),
      ])
  }

  private func measure(_ trial: Trial, of build: Build) throws -> Measurement {
    guard let (server, works) = build.targets[trial.target],
      var work: Work = works.first(where: { $0.name == trial.work })
    else { throw Problem("there is no work \(trial.work)") }
    if trial.hasOneClient { work.connections = 1 }
    let servers: [ServedProcess] = [.leader, .standby].contains(trial.target) ? build.nodes : [server]
    let before: Double = servers.reduce(0) { $0 + $1.processorSeconds }
    var result: Measurement = try build.bench.measure(work, server)
    result.serverSeconds = servers.reduce(0) { $0 + $1.processorSeconds } - before
    // What they still write to their state would slow down the next server.
    server.awaitIdle(atMost: 5)
    return result
  }

  private func printIdleLoad(of build: Build) {
    let seconds: UInt32 = 10
    let before: [Double] = build.nodes.map(\.processorSeconds)
    sleep(seconds)
    let loads: [String] = zip(build.nodes, before).map { text(($0.processorSeconds - $1) / Double(seconds) * 100, 1) }
    print("\n\(build.bench.binary): idle nodes use \(loads.joined(separator: ", ")) % of a processor (goal: below 1)")
  }

  private func printTable(_ title: String, whole: String, _ rows: [Row], of build: Build) {
    print("\n" + Self.line([title] + Self.columns.dropFirst() + [whole, "share", "goal"]))
    for row in rows {
      let results: [Measurement] = build.results[row.trial] ?? []
      let wholes: [Double] = build.results[row.whole]?.map(\.throughput) ?? []
      let share: Double = median(zip(results, wholes).map { $0.throughput / max($1, 1) })
      let comparison: [String] = [
        text(median(wholes), 0), "\(text(share * 100, 1)) %", row.goal.map { "\($0) %" } ?? "",
      ]
      print(Self.line([row.name] + cells(results) + comparison))
    }
  }

  // MARK: Nodes

  /// The first one is the leader, with a mount `kv`.
  private func clusterNodes() throws -> ([ServedProcess], Client) {
    var ports: [(api: Int, peers: Int)] = []
    for _ in 0..<Self.nodeCount { ports.append((freePort(), freePort())) }
    var nodes: [ServedProcess] = []
    for (place, port) in ports.enumerated() {
      let home = folder + "/node\(place + 1)"
      mkdir(home, 0o700)
      let join = place == 0 ? "" : "retry_join { leader_api_addr = \"http://127.0.0.1:\(ports[0].api)\" }"
      try writeFile(
        """
        storage "raft" {
          path = "\(home)"
          node_id = "node\(place + 1)"
          \(join)
        }
        listener "tcp" {
          address = "127.0.0.1:\(port.api)"
          cluster_address = "127.0.0.1:\(port.peers)"
          tls_disable = true
        }
        seal "static" {
          current_key_id = "bench"
          current_key = "file://\(folder)/seal.key"
        }
        disable_mlock = true
        api_addr = "http://127.0.0.1:\(port.api)"
        cluster_addr = "https://127.0.0.1:\(port.peers)"
        """, to: home + ".hcl", mode: 0o600)
      nodes.append(
        try ServedProcess([binary, "server", "-config=\(home).hcl"], port: port.api, log: folder + "/nodes.log"))
      try nodes[place].awaitHealth([501, 503])
    }
    let client = try Client(port: ports[0].api)
    let response = try client.done("PUT", "/v1/sys/init", "{\"recovery_shares\":1,\"recovery_threshold\":1}")
    client.token = response.text("root_token")
    try nodes[0].awaitHealth()
    try client.done(
      "PUT", "/v1/sys/audit/file", "{\"type\":\"file\",\"options\":{\"file_path\":\"\(folder)/audit.log\"}}")
    try client.done("POST", "/v1/sys/mounts/kv", "{\"type\":\"kv\",\"options\":{\"version\":\"2\"}}")
    for node in nodes.dropFirst() { try node.awaitHealth([429]) }
    // Until the nodes vote, writes cost less.
    let end = now() + 60
    while true {
      let members = Array(try client.done("GET", "/v1/sys/storage/raft/configuration").body.utf8)
      let voter = Array("\"voter\":true".utf8)
      if members.indices.filter({ members[$0...].starts(with: voter) }).count == Self.nodeCount { break }
      if now() > end { throw Problem("the nodes did not join") }
      usleep(50_000)
    }
    return (nodes, client)
  }
}
