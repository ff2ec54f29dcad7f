internal import CommandFramework
internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import WorkloadStatus

/// Serves `sys/doctor` and `sys/kubernetes/` with the code of the commands.
struct ServerDiagnostics: Diagnostics {
  private static let doctorTimeLimit: TimeSpan = .seconds(45)

  let cluster: ClusterSurvey
  var notifier: Notifier?

  func doctor(for session: Session, isQuick: Bool) throws -> JSONObject {
    let deadline = Deadline(after: Self.doctorTimeLimit)
    let client = DelegatedClient(session, until: deadline)
    var output: [UInt8] = []
    let environment = CommandEnvironment(
      variables: [
        "VAULT_ADDR": InProcessClient.address, "VAULT_TOKEN": session.inbound.token, "VAULT_MAX_RETRIES": "0",
      ],
      writeOutput: { output += $0 }, writeErrorBytes: { _ in }, readInput: { [] }, readLine: { _ in nil },
      files: Self.noFiles, http: client, sleep: { _ in }, random: session.node.composition.random,
      clock: session.node.composition.clock, runProgram: { _, _, _ in .failure(Self.noFile) }, programPath: "",
      version: session.node.settings.version)
    _ = runCommand(
      ["doctor", "-format=json", "-quick=\(isQuick)"], of: .program, programName: "coffer", environment: environment)
    // The checks take a request that was cut off for a missing right or an empty list.
    if deadline.hasPassed || client.wasThrottled {
      throw EngineError.busy("the checks took too long or reached a rate limit; try again")
    }
    guard var report = try JSONParser.parse(output).objectValue else {
      throw EngineError(status: 500, messages: ["internal error"])
    }
    report["forbidden"] = .strings(client.forbiddenPaths)
    return report
  }

  func sendTestNotification(from node: Node) throws {
    guard let notifier else { throw EngineError.invalid("the server's configuration has no stanza \"notifications\"") }
    try notifier.sendTest(from: node)
  }

  func kubernetesResources() -> JSONObject {
    cluster.report("resources") { $0.entries.map(\.json) }
  }

  func kubernetesWorkloads(using spellings: [String], isHidden: (String) throws -> Bool) throws -> JSONObject {
    try cluster.report("workloads") { status in
      try status.users(ofExactly: spellings).filter { try $0.path.map(isHidden) != true }.map(\.json)
    }
  }

  private static let noFile: FileError = FileError("a token gives no access to the server's files", isNotFound: true)

  private static var noFiles: FileAccess {
    FileAccess(
      read: { _ in .failure(noFile) }, create: { _, _ in .failure(noFile) }, remove: { _ in .failure(noFile) },
      makeFolder: { _ in .failure(noFile) }, stream: { _, _ in .failure(noFile) }, names: { _ in [] })
  }
}
