internal import CommandFramework
internal import HTTPServer
internal import Injector
internal import InjectorServer
internal import Primitives
internal import ServerLogging

/// `coffer kubernetes injector`: serves the webhook that adds agents to pods.
struct InjectorCommand: Command {
  /// A switch whose text is checked together with the other settings, so errors name the variable and the value.
  struct SwitchText: FlagValue {
    static let takesValue = false
    static let placeholder = ""
    let text: String?

    init() { text = nil }
    init?(flagTexts: [String]) { text = flagTexts.last }
  }

  private static let listen = Flag<String>(
    "listen", default: ":8080", variable: "AGENT_INJECT_LISTEN", "Address for the webhook and the health checks.")
  private static let logLevel = Flag<String>(
    "log-level", default: "info", variable: "AGENT_INJECT_LOG_LEVEL", "Log level: trace, debug, info, warn or error.")
  private static let logFormat = Flag<String>(
    "log-format", default: "standard", variable: "AGENT_INJECT_LOG_FORMAT", "Log format: standard or json.")
  private static let certificateFile = Flag<String>(
    "tls-cert-file", variable: "AGENT_INJECT_TLS_CERT_FILE", "PEM file with the webhook's certificate.")
  private static let keyFile = Flag<String>(
    "tls-key-file", variable: "AGENT_INJECT_TLS_KEY_FILE", "PEM file with the key of -tls-cert-file.")
  private static let automatic = Flag<String>(
    "tls-auto", variable: "AGENT_INJECT_TLS_AUTO",
    "Create and renew the certificate, for the MutatingWebhookConfiguration with this name.")
  private static let hosts = Flag<String>(
    "tls-auto-hosts", variable: "AGENT_INJECT_TLS_AUTO_HOSTS", "Names in that certificate, separated by commas.")
  private static let minVersion = Flag<String>(
    "tls-min-version", default: "tls12", variable: "AGENT_INJECT_TLS_MIN_VERSION", "Minimum version: tls12 or tls13.")
  private static let cipherSuites = Flag<String>(
    "tls-cipher-suites", variable: "AGENT_INJECT_TLS_CIPHER_SUITES", "Cipher suites, separated by commas.")
  private static let metricsPath = Flag<String>(
    "telemetry-path", variable: "AGENT_INJECT_TELEMETRY_PATH", "Path of the metrics, for example /metrics.")
  private static let leaderElection = Flag<SwitchText>(
    "use-leader-elector", default: SwitchText(), variable: "AGENT_INJECT_USE_LEADER_ELECTOR",
    "No effect: replicas always share their certificate.")

  private static func textFlag(_ name: SettingName) -> Flag<String> {
    Flag<String>(name.flag, variable: name.variable, name.help)
  }
  private static func switchFlag(_ name: SettingName) -> Flag<SwitchText> {
    Flag<SwitchText>(name.flag, default: SwitchText(), variable: name.variable, name.help)
  }

  let words = ["kubernetes", "injector"]
  let synopsis = "Serve the webhook that adds agents to pods"
  let usage = "-vault-address=URL (-tls-auto=NAME -tls-auto-hosts=HOSTS | -tls-cert-file=FILE -tls-key-file=FILE)"
  let details = """
    Adds an agent to each new pod with the annotation vault.hashicorp.com/agent-inject. The agent logs in with the
    pod's ServiceAccount and writes secrets into files. Runs until SIGTERM or SIGINT.

    "coffer kubernetes manifests -injector" prints an installation.
    """
  let sharedFlags: SharedFlags = []
  var flags: [any AnyFlag] {
    let own: [any AnyFlag] = [
      Self.listen, Self.logLevel, Self.logFormat, Self.certificateFile, Self.keyFile, Self.automatic, Self.hosts,
      Self.minVersion, Self.cipherSuites, Self.metricsPath, Self.leaderElection,
    ]
    return own
      + SettingName.allCases.map { name -> any AnyFlag in
        if name.isSwitch { Self.switchFlag(name) } else { Self.textFlag(name) }
      }
  }

  func run(_ call: Invocation) throws(CommandFailure) {
    do {
      let settings = try InjectorSettings(image: Self.defaultImage) { name in
        if name.isSwitch { return call[Self.switchFlag(name)].text }
        // An empty flag removes a default, such as a limit. An empty variable is not set.
        let flag = Self.textFlag(name)
        return call.isSet(flag) || !call[flag].isEmpty ? call[flag] : nil
      }
      try InjectorProcess(try plan(call, settings), variables: call.environment.variables).run()
    } catch let failure as CommandFailure { throw failure } catch { throw .local("\(error)") }
  }

  /// The image that `make image` creates.
  private static var defaultImage: String {
    "localhost/coffer:" + (Version.number.split(separator: "+coffer.").last ?? "latest")
  }

  private func plan(_ call: Invocation, _ settings: InjectorSettings) throws -> InjectorPlan {
    guard let address = DevelopmentServer.split(call[Self.listen]) else {
      throw CommandFailure.local("Invalid -listen: \(call[Self.listen])")
    }
    guard let level = LogLevel(api: call[Self.logLevel]) else {
      throw CommandFailure.local("Unknown log level: \(call[Self.logLevel])")
    }
    guard let format = LogFormat(rawValue: call[Self.logFormat]) else {
      throw CommandFailure.local("Unknown log format: \(call[Self.logFormat])")
    }
    var tls = TLSSettings(
      certificateFile: call[Self.certificateFile], keyFile: call[Self.keyFile], disableClientCertificates: true)
    switch call[Self.minVersion] {
    case "tls12": break
    case "tls13": tls.minVersion = .tls13
    default: throw CommandFailure.local("Invalid -tls-min-version: \(call[Self.minVersion])")
    }
    tls.cipherSuites = Self.list(call[Self.cipherSuites])
    let hosts = Self.list(call[Self.hosts])
    let hasFiles = !tls.certificateFile.isEmpty && !tls.keyFile.isEmpty
    if !hasFiles && (call[Self.automatic].isEmpty || hosts.isEmpty) {
      throw CommandFailure.local(
        "The webhook needs a certificate: set -tls-auto and -tls-auto-hosts, or -tls-cert-file and -tls-key-file")
    }
    return InjectorPlan(
      settings: settings, host: address.host, port: address.port, level: level, format: format, tls: tls,
      webhookConfiguration: hasFiles ? nil : call[Self.automatic], hosts: hosts, metricsPath: call[Self.metricsPath])
  }

  private static func list(_ text: String) -> [String] {
    text.split(separator: ",").map { $0.trimmingWhitespace() }.filter { !$0.isEmpty }
  }
}
