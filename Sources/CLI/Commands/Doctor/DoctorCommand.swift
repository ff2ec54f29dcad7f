internal import Client
package import CommandFramework
internal import HTTPClientAPI
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import ServerProblems

/// Runs the diagnoses of all other commands.
package struct DoctorCommand: Command {
  package let words = ["doctor"]
  package let synopsis = "Find out what is wrong, and what to do first"
  package let details = """
    Checks the configuration, the server, its cluster, audit devices, leases, snapshots, auth methods,
    certificate authorities, policies and tokens with the other commands of this program. Works with
    and without a running server, and changes nothing. The most urgent problem comes first.

    In a pod of the server, or if kubectl has a cluster, it also looks for Services that expose a
    listener without TLS, for a majority on one machine, and for Secrets that the operator holds.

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
  private let quick: Flag<Bool> = Flag("quick", "Leave out the checks that read each certificate, token or entity.")
  package var flags: [any AnyFlag] { [config, all, quick] }

  private static let defaultConfiguration = "/etc/coffer/coffer.hcl"
  /// The cluster of a workstation's kubeconfig may be gone.
  private static let clusterTimeout = TimeSpan.seconds(10)
  /// A server that works reports its status at once.
  private static let statusTimeout = TimeSpan.seconds(10)

  package init() {}

  package func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let other = OtherDiagnoses(call: call)
    var client = try call.client()
    client.configuration.retries.limit = 0
    var probe = client
    probe.configuration.timeout = min(client.configuration.timeout, Self.statusTimeout)
    var status: JSONObject? = nil
    var silence: APIError? = nil
    do throws(APIError) { status = try probe.object(APIRequest("GET", "sys/seal-status")) } catch { silence = error }
    let ofServer = status.map { server(call, client, other, $0) } ?? [noStatus(call, silence)]
    // The list has the same problems with their causes, if the cluster can still be asked.
    let ofNode = ListedProblems.ofNode(probe).filter { own in !ofServer.contains { $0.kind == own.kind } }
    let ofAddress = status?["storage_type"] == "raft" ? SeveralLeaders.findings(probe) : []
    let findings =
      (configuration(call, other, isRunning: status != nil || silence?.isResponse == true) + ofNode + ofAddress
      + ofServer
      + services(call))
      .enumerated().sorted {
        ($0.element.severity.rawValue, $0.offset) < ($1.element.severity.rawValue, $1.offset)
      }.map(\.element)
    let problems = findings.filter { $0.severity.rawValue <= DoctorFinding.Severity.warning.rawValue }
    if output.isTable {
      let shown = findings.filter { call[all] || $0.severity != .ok }
      for finding in shown {
        // Only the IDs of problems say something to the reader. The others are hashes.
        let id = finding.id.flatMap { $0 == finding.check || finding.kind == nil ? nil : " [\($0)]" } ?? ""
        output.line(
          "[\(finding.acceptance == nil ? finding.severity.text : "accepted")] \(finding.check): \(finding.message)\(id)"
        )
        if let note = finding.acceptance {
          output.line(
            "    " + PlainText.oneLine("by \(note["by"].cell) until \(note["until"].cell): \(note["reason"].cell)"))
        } else if !finding.advice.isEmpty {
          output.line("    → \(finding.advice)")
        }
        if finding.isAcceptable, let id = finding.id { output.line("    ID: \(id)") }
      }
      let passed = findings.filter { $0.severity == .ok }.count
      output.line(problems.isEmpty ? "No problem found (\(passed) checks)." : "\nBegin with the first one.")
    } else {
      output.structured(["findings": .array(findings.map(\.json))])
    }
    if findings.contains(where: { $0.severity.rawValue <= DoctorFinding.Severity.failure.rawValue }) {
      throw CommandFailure(status: 2)
    }
  }

  // MARK: The configuration

  private func configuration(_ call: Invocation, _ other: OtherDiagnoses, isRunning: Bool) -> [DoctorFinding] {
    var paths = call[config]
    if paths.isEmpty {
      guard case .success = call.environment.files.read(Self.defaultConfiguration) else { return [] }
      paths = [Self.defaultConfiguration]
    }
    let result = other.run(["operator", "diagnose"], paths.map { "-config=" + $0 })
    guard let checks = result.json?["children"]?.arrayValue else {
      return [DoctorFinding(.failure, "configuration", result.error)]
    }
    return checks.compactMap { check in
      let name = check["name"].cell
      let message = check["message"].cell
      // The running server uses the address itself.
      if isRunning, check["cause"] == "address_in_use" { return nil }
      let severity: DoctorFinding.Severity =
        switch check["status"]?.stringValue {
        case "fail": isRunning ? .failure : .outage
        case "warn": .warning
        default: .ok
        }
      return DoctorFinding(
        severity, name, message,
        advice: severity == .ok ? "" : "coffer operator diagnose -config=\(paths.joined(separator: " -config="))")
    }
  }

  // MARK: The server

  private func noStatus(_ call: Invocation, _ error: APIError?) -> DoctorFinding {
    let address = (try? call.configuration())?.address.origin ?? ""
    if let error, error.isResponse {
      return DoctorFinding(
        .outage, "server", PlainText.oneLine("the server at \(address) cannot be used: \(error.summary)"),
        advice: error.status == nil
          ? "renew its certificate, or set VAULT_CACERT to its authority" : "its log has the cause")
    }
    return DoctorFinding(
      .outage, "server", "no server responds at \(address)",
      advice: "systemctl status coffer; or set VAULT_ADDR if the address is wrong")
  }

  private func server(
    _ call: Invocation, _ client: APIClient, _ other: OtherDiagnoses, _ status: JSONObject
  ) -> [DoctorFinding] {
    if status["initialized"] == false, status["initializes_itself"] == true {
      let advice = status["warnings"]?.arrayValue?.first?.stringValue ?? "its log says what it waits for"
      return [DoctorFinding(.outage, "server", "it has not initialised itself", advice: advice).being(.notInitialized)]
    }
    if status["initialized"] == false {
      return [DoctorFinding(.outage, "server", "it is not initialised", advice: "coffer operator init")]
    }
    if status["sealed"] != false {
      let isAutomatic = status["recovery_seal"] == true
      let unseal = "coffer operator unseal, with \(status["t"].cell) key\(status["t"] == 1 ? "" : "s")"
      return [
        DoctorFinding(
          .outage, "server", isAutomatic ? "it is sealed, although it unseals itself" : "it is sealed",
          advice: isAutomatic
            ? "journalctl -u coffer shows whether its seal responds; after `operator seal`: coffer operator unseal"
            : unseal
        ).being(.sealed)
      ]
    }
    return [DoctorFinding(.ok, "server", "it is unsealed")]
      + ServerChecks(call: call, client: client, other: other, status: status, isQuick: call[quick]).findings()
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

extension APIError {
  /// Something listens at the address.
  fileprivate var isResponse: Bool {
    if case .unreachable(_, _, let error) = self { error.kind == .tls } else { true }
  }
}
