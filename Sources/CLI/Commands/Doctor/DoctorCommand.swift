internal import Client
package import CommandFramework
internal import HTTPClientAPI
internal import JSONText
internal import KubernetesClient
internal import Primitives

/// Runs the diagnoses of all other commands.
package struct DoctorCommand: Command {
  package let words = ["doctor"]
  package let synopsis = "Find out what is wrong, and what to do first"
  package let details = """
    Checks the configuration, the server, its cluster, audit devices, leases, snapshots, auth methods,
    certificate authorities, policies and tokens with the other commands of this program. Works with
    and without a running server, and changes nothing. The most urgent problem comes first.

    In a pod of the server, or if kubectl has a cluster, it also looks for Services that expose a
    listener without TLS, for a majority on one machine, for Secrets that the operator holds, and for
    namespaces whose stores log in as the operator itself.

        $ coffer doctor
        $ coffer doctor -config=/etc/coffer/coffer.hcl

    To accept a warning for a time, name the ID below it:

        $ coffer write sys/problems/accept id=ID ttl=30d reason="A third node comes in March"

    The exit status is 2 if a check fails. A token that may not read everything leaves out checks.
    """
  package let sharedFlags: SharedFlags = [.client, .format]
  private let config = Flag<[String]>(
    "config",
    "Configuration file or folder of the server. By default \(DoctorCommand.defaultConfiguration), if it exists.")
  private let all = Flag<Bool>("all", "Show passed checks, too.")
  private let quick: Flag<Bool> = Flag("quick", "Leave out the checks that read each certificate, role or entity.")
  package var flags: [any AnyFlag] { [config, all, quick] }

  private static let defaultConfiguration = "/etc/coffer/coffer.hcl"
  /// The cluster of a workstation's kubeconfig may be gone.
  private static let clusterTimeout = TimeSpan.seconds(10)

  package init() {}

  package func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let server = ServerDoctor(
      try call.client(), installedVersion: call.environment.version, now: call.environment.clock.now(),
      isQuick: call[quick]
    ).examine(mayBeBalanced: true)
    let findings = configuration(call, isRunning: server.isRunning) + server.findings + services(call)
    let problems = findings.count { $0.severity.rawValue <= DoctorFinding.Severity.warning.rawValue }
    let passed = findings.count { $0.severity == .ok }
    let ending: String? =
      switch problems {
      case 0: call.environment.coloredOutput("No problem found (\(passed) checks).", .green)
      case 1: nil
      default: "\nBegin with the first one."
      }
    try DoctorReport(findings, ending: ending).show(withPassed: call[all], output, call.environment)
  }

  // MARK: The configuration

  private func configuration(_ call: Invocation, isRunning: Bool) -> [DoctorFinding] {
    var paths = call[config]
    if paths.isEmpty {
      if case .failure(let error) = call.environment.files.read(Self.defaultConfiguration) {
        return error.isNotFound ? [] : [DoctorFinding(.skipped, "configuration", error.description)]
      }
      paths = [Self.defaultConfiguration]
    }
    let advice = "coffer operator diagnose -config=\(paths.joined(separator: " -config="))"
    return ConfigurationChecks(paths: paths, call: call).findings(isRunning: isRunning, advice: advice)
  }

  // MARK: The cluster

  private func services(_ call: Invocation) -> [DoctorFinding] {
    let variables = call.environment.variables
    let podAccess = ClusterAccess.inCluster(variables: variables)
    // Without a cluster there is nothing to check.
    guard let access = podAccess ?? (try? ClusterAccess.find(variables: variables)) else { return [] }
    let end = Deadline(after: Self.clusterTimeout)
    let client = APIServerClient(access, http: call.environment.http, version: call.environment.version)
      .limited { end.remaining }
    let listeners = ExposedListeners(cluster: client, namespace: access.namespace)
    let exposed =
      podAccess == nil ? listeners.inCluster() : listeners.inPod(address: variables["VAULT_ADDR"] ?? "")
    return exposed + ClusterChecks(cluster: client).findings()
  }
}
