import Client
import FolderFixture
import Primitives
import ServerLogging

@testable import Agent

/// Simulates the agent with two templates under random faults. A template's command stands for the restart of the
/// application.
final class AgentHistory: @unchecked Sendable {
  // `Sendable` is unchecked because `Lockstep` lets only one thread run at a time.
  private struct File {
    let origin: Origin
    /// Whether the template adds a random number.
    let isSalted: Bool
    var text: String?
    var value: String? { text?.split(separator: " ").first.map(String.init) }
    /// A new agent knows neither the salt nor the credentials of the last one.
    var isOfEarlierAgent = false
    /// The value that the application read from the file when the template's command last ran.
    var loaded: String?
  }

  private static let calls: [(Origin, String)] = [
    (.kv, #"(secret \"secret/app\").Data.data"#), (.unreported, #"(secret \"other/value\").Data"#),
    (.staticRole, #"(secret \"db/static-creds/app\").Data"#), (.lease, #"(secret \"db/creds/app\").Data"#),
    (.leasedCertificate, #"(secret \"pki/issue/leased\" \"common_name=app\").Data"#),
  ]

  private let history: History
  private let folder = TemporaryFolder()
  private let settings: AgentConfiguration
  private let interval: Int64
  private var files: [File] = []
  private var process: (keeper: TokenKeeper?, loop: AgentLoop, http: ModelConnection)?
  private var progress: TokenKeeper.Progress?
  private var failsCommands = false
  private var delivered: StringSet = []
  private var server: ModelServer { history.server }

  init(seed: UInt64) throws {
    history = History(seed: seed)
    // The agent needs longer than the operator to notice a silent stream and to recover from a seal: its watches report
    // less often, and it pauses for longer after a failed request.
    (history.silenceLimit, history.sealGrace) = (24, 15)
    folder.write("id", "shop")
    var calls = Self.calls
    let chosen = (0..<2).map { [history] _ in calls.remove(at: history.below(calls.count)) }
    interval = chosen.contains { $0.0 == .unreported } ? History.shortInterval : history.interval
    var text = """
      auto_auth {
        method "approle" { config = { role_id_file_path = "\(folder["id"])" } }
      }
      template_config { static_secret_render_interval = "\(interval)s" }

      """
    for (index, (origin, call)) in chosen.enumerated() {
      let isSalted = history.below(2) == 0
      files.append(File(origin: origin, isSalted: isSalted))
      history.note("\(index) is \(origin), salted: \(isSalted)")
      let counter = origin == .staticRole ? " {{ \(call).ttl }}" : ""
      let rest = counter + (isSalted ? " {{ sprig_randInt 0 1000000000 }}" : "")
      text += """
        template {
          contents = "{{ \(call).value }}\(rest)"
          destination = "\(folder["\(index)"])"
          exec { command = ["reload", "\(index)"] }
        }

        """
    }
    settings = try configuration(text)
  }

  func play() throws {
    defer { kill() }
    try history.play(fault: fault, settle: settle, unsettled: unsettled)
  }

  private func start() {
    let http = ModelConnection(server)
    guard let address = try? ServerAddress("http://server:8200") else { return }
    var environment = AgentEnvironment(
      server: ServerAccess(ClientConfiguration(address: address), http: http), variables: [:], log: .silent,
      random: history.random, clock: history.clock)
    environment.calendar = history.calendar
    environment.background = server.watches.threads.background
    environment.runCommand = { [unowned self] in reload(Int($0.configuration.words.last ?? "") ?? 0) }
    let agent = Agent(settings, environment)
    process = (agent.keeper, agent.makeLoop(), http)
    progress = agent.keeper?.begin()
  }

  private func kill() {
    process?.http.isAlive = false
    server.watches.close()
    process = nil
  }

  private func reload(_ index: Int) -> Bool {
    if failsCommands { return false }
    history.note("  \(index) is reloaded")
    look(at: index)
    history.require(changes[index] > 0, "3: the command of \(index) runs without a change")
    (files[index].loaded, changes[index]) = (files[index].value, 0)
    return true
  }

  /// How often each rendered file has changed since its template's command last ran.
  private var changes = [0, 0]

  private func look(at index: Int) {
    let old = files[index]
    guard let text = folder.read("\(index)"), text != old.text else { return }
    files[index].text = text
    files[index].isOfEarlierAgent = false
    let value = files[index].value ?? ""
    history.note("  \(index) gets \(value)")
    changes[index] += 1
    delivered.insert(value)
    guard let before = old.value, !old.isOfEarlierAgent else { return }
    history.require(value != before, "3: \(index) is written without a new value")
    if old.origin.isIssued, history.restoreSecond == nil {
      history.require(server.needsReplacement(before, isRenewed: true), "3: \(before) is replaced needlessly")
    }
  }

  private func settle() {
    if process == nil { start() }
    guard let (keeper, loop, _) = process, var progress else { return }
    var steps = 0
    while steps < 200,
      server.watches.deliver() || keeper?.step(&progress, waits: false) == true || loop.step(waits: false)
    {
      steps += 1
      for index in files.indices { look(at: index) }
    }
    self.progress = progress
    history.require(steps < 200, "4: the agent does not come to rest")
    for (index, file) in files.enumerated() {
      let isRight = file.value.map { file.origin.isCurrent($0, on: server) } == true
      history.check(
        "\(index)", isRight: isRight, interval: Int(interval), isReported: file.origin != .unreported)
    }
  }

  private func unsettled() -> String? {
    for (index, file) in files.enumerated() {
      if file.value.map({ file.origin.isCurrent($0, on: server) }) != true { return "\(index) is wrong" }
      if file.loaded != file.value { return "3: the command of \(index) has not run" }
    }
    return server.storage.leases.keys.first { !delivered.contains($0) }.map { "the lease \($0) has no holder" }
  }

  private func fault() {
    switch history.below(8) {
    // Kill the agent only when no command is due, because a killed agent forgets the commands that it still has to run.
    case 0 where changes == [0, 0]:
      history.note("killed")
      kill()
      for index in files.indices { files[index].isOfEarlierAgent = true }
      history.excuse(for: 1)
    case 1:
      history.disturb("commands fail", grace: nil) {
        failsCommands = true
      } end: { [self] in
        failsCommands = false
      }
    default: history.serverFault(current: files.compactMap(\.value))
    }
  }
}
