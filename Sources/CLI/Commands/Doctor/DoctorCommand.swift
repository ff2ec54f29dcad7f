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
    let findings = DoctorFinding.byUrgency(
      configuration(call, isRunning: server.isRunning) + server.findings + services(call))
    let problems = findings.filter { $0.severity.rawValue <= DoctorFinding.Severity.warning.rawValue }
    if output.isTable {
      let shown = findings.filter { call[all] || $0.severity != .ok }
      for finding in shown {
        // Only the IDs of problems say something to the reader. The others are hashes.
        let id = finding.id.flatMap { $0 == finding.check || finding.kind == nil ? nil : " [\($0)]" } ?? ""
        let label = "[\(finding.acceptance == nil ? finding.severity.text : "accepted")]"
        let colored = call.environment.coloredOutput(label, finding.severity.color)
        output.line("\(colored) " + Table.printable("\(finding.check): \(finding.message)\(id)"))
        if let note = finding.acceptance {
          output.line(
            "    " + PlainText.oneLine("by \(note["by"].cell) until \(note["until"].cell): \(note["reason"].cell)"))
        } else if !finding.advice.isEmpty {
          output.line("    → \(Table.printable(finding.advice))")
        }
        if finding.isAcceptable, let id = finding.id { output.line("    ID: \(Table.printable(id))") }
      }
      let passed = findings.filter { $0.severity == .ok }.count
      if problems.isEmpty {
        output.line(call.environment.coloredOutput("No problem found (\(passed) checks).", .green))
      }
      if problems.count > 1 { output.line("\nBegin with the first one.") }
    } else {
      output.structured(["findings": .array(findings.map(\.json))])
    }
    if findings.contains(where: { $0.severity.rawValue <= DoctorFinding.Severity.failure.rawValue }) {
      throw CommandFailure(status: 2)
    }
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
    let result = diagnose(paths, call)
    guard let checks = result.json?["children"]?.arrayValue else {
      return [DoctorFinding(.failure, "configuration", result.error)]
    }
    let advice = "coffer operator diagnose -config=\(paths.joined(separator: " -config="))"
    return checks.compactMap { check in
      let name = check["name"].cell
      let message = check["message"].cell
      // A running server uses the address itself, and is asked about its seal and its audit devices.
      if isRunning, check["cause"] == "address_in_use" || check["status"] == "skip" { return nil }
      let severity: DoctorFinding.Severity =
        switch check["status"]?.stringValue {
        case "fail": isRunning ? .failure : .outage
        case "warn": .warning
        case "skip": .skipped
        default: .ok
        }
      return DoctorFinding(severity, name, message, advice: severity == .ok || severity == .skipped ? "" : advice)
    }
  }

  /// Runs `operator diagnose`, whose code is in a later layer, with that of the server.
  private func diagnose(_ paths: [String], _ call: Invocation) -> (json: JSONValue?, error: String) {
    var output: [UInt8] = []
    var errors: [UInt8] = []
    var environment = call.environment
    environment.writeOutput = { output += $0 }
    environment.writeErrorBytes = { errors += $0 }
    environment.isOutputTerminal = false
    environment.isErrorTerminal = false
    _ = runCommand(
      ["operator", "diagnose", "-format=json"] + paths.map { "-config=" + $0 }, of: call.tree,
      programName: call.programName, environment: environment)
    return (try? JSONParser.parse(output), String(decoding: errors, as: UTF8.self).trimmingWhitespace())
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
