internal import Client
internal import Commands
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
    var configuration = ClientConfiguration(address: try ServerAddress(InProcessClient.address))
    configuration.token = session.inbound.token
    let node = session.node
    let findings = ServerDoctor(
      APIClient(configuration, http: client, random: node.composition.random, sleep: { _ in }),
      installedVersion: node.settings.version, now: node.composition.clock.now(), isQuick: isQuick
    ).report()
    // The checks take a request that was cut off for a missing right or an empty list.
    if deadline.hasPassed || client.wasThrottled {
      throw EngineError.busy("the checks took too long or reached a rate limit; try again")
    }
    return ["findings": .array(findings), "forbidden": .strings(client.forbiddenPaths)]
  }

  func sendTestNotification(from node: Node) throws {
    guard let notifier else { throw EngineError.invalid("the server's configuration has no stanza \"notifications\"") }
    try notifier.sendTest(from: node)
  }

  func kubernetesResources() -> JSONObject {
    cluster.report("resources") { $0.entries.map(\.json) }
  }

  func kubernetesReferences() -> KubernetesReferences? { cluster.references() }

  func kubernetesWorkloads(using spellings: [String], isHidden: (String) throws -> Bool) throws -> JSONObject {
    try cluster.report("workloads") { status in
      try status.users(ofExactly: spellings).filter { try $0.path.map(isHidden) != true }.map(\.json)
    }
  }
}
