package import CommandFramework
internal import Primitives

/// What the Helm chart of the Vault Secrets Operator asks of its image, by flags and environment variables.
package struct VSOChartOptions: Sendable, Equatable {
  package enum Job: Sendable {
    case serve
    /// The hook before `helm upgrade`.
    case upgradeDefinitions
    /// The hook before `helm uninstall`.
    case uninstall
  }

  package let job: Job
  /// The servers that may get tokens of ServiceAccounts.
  package let addresses: [String]
  package let tenants: TenantOptions
  /// Empty for none.
  package let probeAddress: String
  /// Empty for none.
  package let metricsAddress: String
  package let excludesRaw: Bool
  /// Whether tokens with leases are kept in Secrets for the next leader.
  package let keepsTokens: Bool
  /// As `-log-level` takes it.
  package let logLevel: String
  package let logsJSON: Bool
  package let warnings: [String]

  private static let address = Flag<[String]>(
    "address", variable: "VAULT_ADDR",
    "URL of a server that may get tokens of ServiceAccounts. Repeatable. \"*\" admits all.")
  private static let uninstall = Flag<Bool>(
    "uninstall", "Only remove the finalizers from the resources in the operator's namespace.")
  private static let upgradeDefinitions = Flag<Bool>(
    "upgrade-crds", "Only create missing resource definitions, and add what the others lack.")
  private static let probes = Flag<String>(
    "health-probe-bind-address", default: ":8081", "Address for /healthz and /readyz, or 0 for none.")
  private static let metrics = Flag<String>(
    "metrics-bind-address", default: ":8080", "Address for /metrics, or 0 for none.")
  private static let transformation = Flag<String>(
    "global-transformation-options", variable: "VSO_GLOBAL_TRANSFORMATION_OPTIONS",
    "With exclude-raw, no Secret has the key \"_raw\".")
  private static let authOptions = Flag<String>(
    "global-vault-auth-options", default: "allow-default-globals", variable: "VSO_GLOBAL_VAULT_AUTH_OPTIONS",
    "No other value is supported.")
  private static let persistence = Flag<String>(
    "client-cache-persistence-model", default: "none", variable: "VSO_CLIENT_CACHE_PERSISTENCE_MODEL",
    "With direct-unencrypted, Secrets keep tokens for the next leader. With none and direct-encrypted, they do not.")
  private static let level = Flag<String>(
    "zap-log-level", default: "info", "Log level: debug, info, error, or a number above 0 for more details.")
  private static let encoder = Flag<String>("zap-encoder", default: "json", "Log format: json or console.")

  /// They tune parts that this operator does not have, or has in another form.
  private static let textsWithoutEffect = [
    "backoff-initial-interval", "backoff-max-elapsed-time", "backoff-max-interval", "backoff-multiplier",
    "backoff-randomization-factor", "client-cache-num-locks", "client-cache-size", "kube-client-burst",
    "kube-client-qps", "max-concurrent-reconciles", "max-concurrent-reconciles-vds", "min-refresh-after-hvsa",
    "pre-delete-hook-timeout-seconds", "zap-stacktrace-level", "zap-time-encoding",
  ]

  package static var flags: [any AnyFlag] {
    var flags: [any AnyFlag] = [
      address, uninstall, upgradeDefinitions, probes, metrics, transformation, authOptions, persistence, level, encoder,
      Flag<Bool>("leader-elect", "No effect: replicas always elect a leader."), Flag<Bool>("zap-devel", "No effect."),
    ]
    for name in textsWithoutEffect { flags.append(Flag<String>(name, "No effect.")) }
    return flags + TenantOptions.loginFlags
  }

  package init(_ call: Invocation) throws(CommandFailure) {
    if call[Self.uninstall] && call[Self.upgradeDefinitions] {
      throw .local("-uninstall and -upgrade-crds exclude each other")
    }
    // Without this option, the original refuses logins that would work here.
    _ = try Self.choice(Self.authOptions, of: ["allow-default-globals"], call)
    let model = try Self.choice(Self.persistence, of: ["none", "direct-unencrypted", "direct-encrypted"], call)
    var warnings: [String] = []
    if call[Self.address].isEmpty {
      warnings.append(
        "no server gets tokens of ServiceAccounts; add --address=URL to the chart's value controller.manager.extraArgs")
    }
    if model == "direct-encrypted" {
      warnings.append("direct-encrypted is not supported, so no tokens are stored; a new leader replaces all leases")
    }
    self.warnings = warnings
    job = call[Self.uninstall] ? .uninstall : call[Self.upgradeDefinitions] ? .upgradeDefinitions : .serve
    addresses = call[Self.address]
    tenants = TenantOptions(logins: call)
    probeAddress = call[Self.probes] == "0" ? "" : call[Self.probes]
    metricsAddress = call[Self.metrics] == "0" ? "" : call[Self.metrics]
    keepsTokens = model == "direct-unencrypted"
    excludesRaw = try Self.choice(Self.transformation, of: ["exclude-raw", ""], call) == "exclude-raw"
    logsJSON = try Self.choice(Self.encoder, of: ["json", "console"], call) == "json"
    logLevel = try Self.levelName(call[Self.level])
  }

  private static func choice(
    _ flag: Flag<String>, of values: [String], _ call: Invocation
  ) throws(CommandFailure) -> String {
    let value = call[flag]
    if values.contains(where: { $0 == value }) { return value }
    throw .local("-\(flag.name) takes \(values.filter { !$0.isEmpty }.joined(separator: " or ")), not \"\(value)\"")
  }

  private static func levelName(_ text: String) throws(CommandFailure) -> String {
    // The chart writes its level "trace" as 6.
    if let number = Int(text), number > 0 { return number < 6 ? "debug" : "trace" }
    let name = text.lowercased()
    if name == "panic" { return "error" }
    guard name == "debug" || name == "info" || name == "error" else { throw .local("Unknown log level: \(text)") }
    return name
  }
}
