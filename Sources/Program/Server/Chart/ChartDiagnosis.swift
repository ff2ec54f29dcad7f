internal import AuditAPI
internal import CommandFramework
internal import FileAuditDevice
internal import HTTPClientAPI
internal import Primitives
internal import ServerConfiguration

/// Checks the settings of the Helm chart with the readers that its pods use, before a pod gets them.
///
/// The hook has neither the server's volumes nor its Secrets, and must never refuse values that would work. So an error
/// counts only if it does not depend on something that is missing here.
struct ChartDiagnosis {
  /// Variables that a seal can require, and for which every text is valid.
  private static let credentials: StringSet = [
    "VAULT_TOKEN", "VAULT_HSM_PIN", "VAULT_STATIC_SEAL_CURRENT_KEY", "VAULT_STATIC_SEAL_PREVIOUS_KEY",
  ]
  /// The webhooks of the clouds add these to a pod.
  private static let injected: [String] = ["AWS_ROLE_ARN", "AZURE_CLIENT_ID", "AZURE_TENANT_ID"]
  /// No other setting depends on these variables.
  private static let independent: StringSet = ["VAULT_LOG_LEVEL", "VAULT_LOG_FORMAT", "VAULT_UI"]

  let settings: ChartSettings
  let http: any HTTPClient

  func findings() -> [Diagnosis.Finding] { serverFindings() + DeclaredFilesDiagnosis(settings: settings).findings() }

  private func serverFindings() -> [Diagnosis.Finding] {
    func finding(_ status: Diagnosis.Status, _ message: String) -> Diagnosis.Finding {
      Diagnosis.Finding(name: "server", status: status, message: message)
    }
    do throws(ConfigurationError) { try KeySpelling.check(ConfigurationDocuments.read(paths: paths, files)) } catch {
      return [finding(.failure, error.description)]
    }
    guard settings.hasAllServerFiles else {
      return [finding(.skipped, "only the syntax was checked, because the server has settings that only its pod sees")]
    }
    let unknown =
      settings.unknownVariables.subtracting(Self.independent).sorted()
      + Self.injected.filter { settings.environment[$0] == nil }
    switch read(assuming: unknown.filter(Self.credentials.contains)) {
    case .success(let configuration):
      if let problem = configuration.auditDevices.lazy.compactMap(missingTarget).first {
        return [finding(.failure, problem)]
      }
      return [finding(.ok, "the settings are valid; the files and variables that they name were not checked")]
        + (configuration.warnings + Diagnosis.ineffectiveAuditOptions(configuration)).map { finding(.warning, $0) }
    case .failure(let error):
      // An error that is the same with and without the unknown variables does not depend on them.
      guard case .failure(error) = read(assuming: unknown) else {
        return [finding(.skipped, "only the syntax was checked, because the settings need variables from Secrets")]
      }
      return [finding(.failure, error.file.isEmpty ? withOrigin(error.message) : error.description)]
    }
  }

  private var paths: [String] { settings.serverFiles.map(\.value) }

  /// Other files, such as certificates, are in the server's volumes and count as empty.
  private var files: ConfigurationFiles {
    let texts = StringMap(settings.serverFiles.map { ($0.value, $0.text) }) { $1 }
    return ConfigurationFiles { path throws(ConfigurationError) in .file(Array((texts[path] ?? "").utf8)) }
  }

  /// Reads the configuration as the server does at its start, with a placeholder in each of these variables.
  private func read(assuming variables: [String]) -> Result<ServerConfiguration, ConfigurationError> {
    var environment = settings.environment
    for name in variables { environment[name] = "https://\(name).invalid" }
    do {
      let configuration = try ConfigurationReader(environment: environment, files: files).read(paths: paths)
      let server = ConfiguredServer(
        configuration: configuration, environment: environment, http: http, reloadConfiguration: { configuration })
      _ = try server.tracing()
      if configuration.seals.allSatisfy(Self.hasLiteralKeys) { _ = try server.seals() }
      return .success(configuration)
    } catch {
      let message = (error as? CommandFailure)?.message ?? "\(error)"
      return .failure(error as? ConfigurationError ?? ConfigurationError(message: message))
    }
  }

  /// Such a device would keep the server sealed.
  private func missingTarget(of device: AuditDeviceConfiguration) -> String? {
    let type = Parts.auditDevices(http: http, files: AuditFileSettings()).first { $0.name == device.type }
    do throws(AuditDeviceError) {
      _ = try type?.target?(device.options)
      return nil
    } catch { return "audit \"\(device.type)\" \"\(device.path)\": \(error.message)" }
  }

  /// Whether the seal can be made without a file, a variable or another system.
  private static func hasLiteralKeys(_ seal: SealStanza) -> Bool {
    guard case .staticKey(_, let current, _, let previous) = seal.kind else { return false }
    return !current.contains("://") && !previous.contains("://")
  }

  /// Puts the name of the value before a message that begins with one of its variables.
  private func withOrigin(_ message: String) -> String {
    let word = message.utf8.prefix { $0 != UInt8(ascii: " ") && $0 != UInt8(ascii: ":") }
    return settings.origins[String(decoding: word, as: UTF8.self)].map { "\($0): \(message)" } ?? message
  }
}
