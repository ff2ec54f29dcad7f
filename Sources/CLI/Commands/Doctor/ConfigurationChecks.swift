internal import CommandFramework
internal import JSONText
internal import Primitives

/// The checks of a server's files.
struct ConfigurationChecks {
  let paths: [String]
  let call: Invocation

  /// - Parameter advice: for each warning and failure.
  func findings(isRunning: Bool, advice: String) -> [DoctorFinding] {
    let result = diagnose()
    guard let checks = result.json?["children"]?.arrayValue else {
      return [DoctorFinding(.failure, "configuration", result.error)]
    }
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
  private func diagnose() -> (json: JSONValue?, error: String) {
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
}
