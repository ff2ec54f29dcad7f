internal import CommandFramework
internal import ConfigurationAsCode
internal import HCL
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
  /// Each type of audit device needs one of these options. Only a server can ask the device, because that opens it.
  private static let auditTargets: StringMap<[String]> = [
    "file": ["file_path", "path"], "socket": ["address"], "http": ["uri"],
  ]

  let settings: ChartSettings
  let http: any HTTPClient

  func findings() -> [Diagnosis.Finding] { serverFindings() + declaredFindings() }

  // MARK: The server's configuration

  private func serverFindings() -> [Diagnosis.Finding] {
    func finding(_ status: Diagnosis.Status, _ message: String) -> Diagnosis.Finding {
      Diagnosis.Finding(name: "server", status: status, message: message)
    }
    do throws(ConfigurationError) { _ = try ConfigurationDocuments.read(paths: paths, files) } catch {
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
      if let problem = configuration.auditDevices.lazy.compactMap(Self.missingTarget).first {
        return [finding(.failure, problem)]
      }
      return [finding(.ok, "the settings are valid; the files and variables that they name were not checked")]
        + configuration.warnings.map { finding(.warning, $0) }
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
  private static func missingTarget(of device: AuditDeviceConfiguration) -> String? {
    guard let names = auditTargets[device.type], let first = names.first,
      names.allSatisfy({ device.options[$0]?.isEmpty != false })
    else { return nil }
    return "audit \"\(device.type)\" \"\(device.path)\": the option \"\(first)\" is required"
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

  // MARK: The files that `config apply` applies

  private func declaredFindings() -> [Diagnosis.Finding] {
    func finding(_ status: Diagnosis.Status, _ message: String) -> Diagnosis.Finding {
      Diagnosis.Finding(name: "configuration.files", status: status, message: message)
    }
    let files = settings.declaredFiles.map { SourceFile(path: $0.value, text: $0.text) }
    if files.isEmpty { return [] }
    guard let variables = settings.variables else {
      for file in files {
        do throws(HCLError) { _ = try HCLParser.parse(hcl: file.text) } catch {
          return [finding(.failure, "\(file.path):\(error.line): \(error.message)")]
        }
      }
      return [finding(.skipped, "only the syntax was checked, because some variables are not in the values")]
    }
    do throws(ConfigurationFileError) {
      let declared = try DeclaredConfiguration(files, variables: variables)
      return [finding(.ok, "the files are valid")] + declared.warnings.map { finding(.warning, $0) }
    } catch { return [finding(.failure, "\(error)")] }
  }
}
