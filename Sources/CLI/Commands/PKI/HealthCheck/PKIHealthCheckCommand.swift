internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct PKIHealthCheckCommand: Command {
  let words = ["pki", "health-check"]
  let synopsis = "Find problems of a PKI engine"
  let usage = "MOUNT"
  let details = """
    Checks issuers, revocation lists, roles, policies and settings. The exit status is that of the most severe
    result: 2 for information, 3 for warnings, 4 for critical problems, 5 if the server lacks a path
    that a check needs, 6 if the token may not read everything.

        $ coffer pki health-check pki

    A mount that is never tidied is critical, because expired certificates pile up. "coffer doctor"
    shows that only as information.

    leaves_are_renewed finds stored certificates that have no successor with their names, and expire
    within 7 days or in the last tenth of a shorter lifetime. It needs list on MOUNT/certs/detailed.
    -health-config changes the time: {"leaves_are_renewed": {"expiry_warning": "14d"}}
    """
  let arity = Arity.atLeast(0)
  let sharedFlags: SharedFlags = [.client, .format]

  private let list = Flag<Bool>("list", "Only list the checks.")
  private let defaultDisabled = Flag<Bool>(
    "default-disabled", "Run only the checks that the configuration file enables.")
  private let configuration = Flag<String>(
    "health-config", "A JSON file with an object for each check: enabled, and its limits.")
  private let indicator = Flag<String>(
    "return-indicator", default: "default",
    "What the exit status shows: default, informational, warning or critical for this and more severe results, or "
      + "permission for missing permissions only.")
  private let skip: Flag<[String]> = Flag("skip", "Leave out the check with this name.")
  var flags: [any AnyFlag] { [list, defaultDisabled, configuration, indicator, skip] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    if call[list] {
      for check in HealthCheck.all { call.print(check.name) }
      return
    }
    if call.arguments.count != 1 {
      throw .local(
        call.arguments.isEmpty
          ? "Not enough arguments (expected mount path, got nothing)" : "Too many arguments (expected only mount path)")
    }
    let lowest = try lowestStatus(call[indicator])
    let settings = try settings(call)
    let client = try call.client()
    let mount = call.path()
    try call.showPolicy { policy in
      policy.allow(.read, .list, path: mount + "/*")
      policy.allow(.read, path: "sys/mounts/\(mount)/tune")
      policy.allow(.list, .read, path: "sys/policies/acl/*")
    }
    let checks = HealthCheck.all.filter { isEnabled($0, settings, call) && !StringSet(call[skip]).contains($0.name) }
    let report: HealthReport?
    do throws(CommandFailure) {
      report = try call.attempt("Failed to run health check") { () throws(APIError) in
        try HealthReport(checks, of: mount, client, now: call.environment.clock.now(), settings: settings)
      }
    } catch {
      // Higher exit statuses are for the results.
      throw error.asLocal
    }
    guard let results = report?.results else { throw .local("Failed to run health check: the mount has no issuers") }
    show(results, call, output)
    let worst = results.flatMap(\.findings).map(\.status.rawValue).max() ?? 0
    if worst >= lowest { throw CommandFailure(status: Int32(truncatingIfNeeded: worst)) }
  }

  private func lowestStatus(_ indicator: String) throws(CommandFailure) -> Int64 {
    switch indicator {
    case "default", "informational": return HealthFinding.Status.informational.rawValue
    case "warning": return HealthFinding.Status.warning.rawValue
    case "critical": return HealthFinding.Status.critical.rawValue
    case "permission": return HealthFinding.Status.invalidVersion.rawValue
    default: throw .local("Unknown flag value for -return-indicator: \(indicator)")
    }
  }

  private func settings(_ call: Invocation) throws(CommandFailure) -> JSONObject {
    let path = call[configuration]
    if path.isEmpty { return [:] }
    let bytes: [UInt8]
    do throws(FileError) { bytes = try call.environment.files.read(path).get() } catch {
      throw .local("Failed to read the configuration \(path): \(error)")
    }
    guard let object = (try? JSONParser.parse(bytes))?.objectValue else {
      throw .local("The configuration \(path) is not a JSON object")
    }
    return object
  }

  private func isEnabled(_ check: HealthCheck, _ settings: JSONObject, _ call: Invocation) -> Bool {
    settings[check.name]?["enabled"]?.boolValue ?? !call[defaultDisabled]
  }

  private func show(_ results: [(name: String, findings: [HealthFinding])], _ call: Invocation, _ output: Output) {
    if !output.isTable {
      return output.structured(
        .object(JSONObject(results.map { ($0.name, .array($0.findings.map { .object($0.members) })) })))
    }
    for (name, findings) in results {
      call.print(name)
      call.print(String(repeating: "-", count: name.utf8.count))
      let rows = findings.map { [$0.status.name, $0.endpoint, $0.message] }
      call.print(Table.text(header: ["status", "endpoint", "message"], rows: rows) + "\n\n")
    }
  }
}
