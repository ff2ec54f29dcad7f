internal import CommandFramework
internal import Primitives
internal import ServerConfiguration

/// `coffer operator diagnose`: runs the checks of `coffer server -test` under the name of Vault's command.
struct DiagnoseCommand: Command {
  private static let skip = Flag<[String]>(
    "skip", "Checks to leave out: listener, storage or autounseal. Can be specified multiple times.")
  private static let chart: Flag<String> = Flag(
    "chart-settings", "Instead of -config: the file with the settings that the Helm chart gives to its hook.")

  let words = ["operator", "diagnose"]
  let synopsis = "Check a configuration and the files and addresses in it"
  let usage = "-config=FILE"
  let details = """
    Checks the configuration, the seal, the storage folder, the addresses and certificates of the
    listeners, and the limits of the process. The server is not started and nothing is changed.

        $ coffer operator diagnose -config=/etc/coffer/coffer.hcl

    A running server uses the addresses itself:

        $ coffer operator diagnose -config=/etc/coffer/coffer.hcl -skip=listener
    """
  let sharedFlags: SharedFlags = [.format]
  let flags: [any AnyFlag] = [ServerCommand.config, Self.skip, Self.chart]

  func run(_ call: Invocation) throws(CommandFailure) {
    let diagnosis = try diagnosis(call)
    let output = try call.output()
    if output.isTable { return try diagnosis.report { call.print($0) } }
    output.structured(diagnosis.json)
    if diagnosis.worst == .failure { throw CommandFailure(status: 1) }
  }

  private func diagnosis(_ call: Invocation) throws(CommandFailure) -> Diagnosis {
    let paths = call[ServerCommand.config]
    if let path = call.given(Self.chart) {
      guard paths.isEmpty, !call.isSet(Self.skip) else {
        throw .local("-chart-settings cannot be combined with -config or -skip")
      }
      let settings = try ChartSettings(path: path, call.environment)
      return Diagnosis(findings: ChartDiagnosis(settings: settings, http: call.environment.http).findings())
    }
    guard !paths.isEmpty else { throw .local("Must specify at least one config path using -config") }
    return Diagnosis(
      reader: ConfigurationReader(environment: call.environment.variables), paths: paths, environment: call.environment,
      skipping: try Self.parts(call[Self.skip]))
  }

  private static func parts(_ values: [String]) throws(CommandFailure) -> [Diagnosis.Part] {
    var parts: [Diagnosis.Part] = []
    for name in values.flatMap({ $0.split(separator: ",") }) {
      // Vault's manual has the plural, and its help the singular.
      guard let part = Diagnosis.Part(rawValue: name == "listeners" ? "listener" : String(name)) else {
        throw .local("Invalid value \"\(name)\" for -skip: expected listener, storage or autounseal")
      }
      parts.append(part)
    }
    return parts
  }
}
