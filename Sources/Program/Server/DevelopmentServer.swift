internal import CommandFramework
internal import EngineAPI
internal import Gateway
internal import Glibc
internal import HTTPServer
internal import Kernel
internal import MemoryStore
internal import Primitives
internal import SecretMemory
internal import ServerConfiguration
internal import ServerLogging
internal import ShamirSeal

/// `coffer server -dev`: a server in memory that starts initialised and unsealed, with a KV engine at `secret/`.
struct DevelopmentServer {
  private let call: Invocation

  init(_ call: Invocation) { self.call = call }

  func plan() throws -> ServerPlan {
    let configured = try ConfigurationReader(environment: call.environment.variables)
      .developmentSettings(paths: call[ServerCommand.config])
    let address =
      call.given(ServerCommand.devAddress) ?? call.environment.variables["VAULT_DEV_LISTEN_ADDRESS"] ?? "127.0.0.1:8200"
    guard let (host, port) = Self.split(address) else {
      throw CommandFailure.local("Invalid -dev-listen-address: \(address)")
    }
    let certificate =
      call[ServerCommand.devTLS]
      ? try DevelopmentCertificate(
        folder: call[ServerCommand.devCertificateFolder], names: [host] + call[ServerCommand.devNames],
        files: call.environment.files)
      : nil
    let apiAddress = (certificate == nil ? "http" : "https") + "://" + address
    var settings = NodeSettings(version: Version.number, buildDate: Version.buildDate, storageType: "inmem")
    settings.apiAddress = apiAddress
    settings.clusterAddress = "https://\(host.contains(":") ? "[\(host)]" : host):\(port + 1)"
    settings.clusterName = "coffer-dev"
    settings.hostname = MachineName.current
    // The data is lost when the process ends, and there is no data folder for the operator's socket.
    settings.allowsUnauthenticatedRootGeneration = true
    var shown = configuration(host, port, settings, certificate)
    shown.namespaceNetworks = configured.networks
    shown.plugins = configured.plugins
    shown.files = configured.files
    if let folder = call.given(ServerCommand.devPluginFolder), !folder.isEmpty { shown.plugins.folder = folder }
    settings.namespaceNetworks = shown.namespaceNetworks ?? .default
    settings.sanitizedConfiguration = shown.sanitized
    let tls = certificate.map { TLSSettings(certificateFile: $0.certificateFile, keyFile: $0.keyFile) }
    var plan = ServerPlan(
      settings: settings, seals: SealParts.shamir, openStorage: { _, _, _ in OpenedStorage(store: MemoryStore()) },
      listeners: [
        .init(
          http: ListenerSettings(address: .tcp(host: host, port: port), tls: tls), behaviour: ListenerBehaviour())
      ])
    plan.summary = [
      ("Api Address", apiAddress),
      ("Listener 1", "tcp (addr: \"\(address)\", tls: \"\(tls == nil ? "disabled" : "enabled")\")"),
      ("Log Level", plan.log.level.rawValue), ("Storage", "inmem"), ("Version", "Coffer v\(Version.number)"),
    ]
    plan.notifications = configured.notifications
    plan.plugins = PluginPlan(shown, environment: call.environment.variables)
    let files = call.environment.files
    plan.cleanUp = { certificate?.removeTemporaryFiles(files) }
    plan.prepare = { node, printLine in try prepare(node, address: apiAddress, certificate: certificate, printLine) }
    return plan
  }

  private func prepare(
    _ node: Node, address: String, certificate: DevelopmentCertificate?, _ printLine: (String) -> Void
  ) throws {
    var request = InitializationRequest(
      unseal: ShareConfiguration(shares: 1, threshold: 1), recovery: ShareConfiguration(shares: 0, threshold: 0))
    let rootToken =
      call.given(ServerCommand.devRootToken) ?? call.environment.variables["VAULT_DEV_ROOT_TOKEN_ID"] ?? ""
    request.rootTokenID = rootToken.isEmpty ? nil : rootToken
    if !call[ServerCommand.devNoKV] {
      request.extraMounts = [
        BuiltinMounts.entry(.secret, "secret/", "kv", "key/value secret storage", random: .system) {
          $0.options = ["version": call[ServerCommand.devPlainKV] ? "1" : "2"]
        }
      ]
    }
    let result = try node.initializer.initialize(request)
    guard let key = result.unsealShares.first else { return }
    try node.unsealer.unseal(share: key)
    if !call[ServerCommand.devNoStoreToken] {
      var environment = call.environment
      if environment.variables["HOME"] == nil { environment.variables["HOME"] = "." }
      _ = environment.files.write(TokenFile(environment).path, Array(result.rootToken.utf8), 0o600)
    }
    printLine(
      """
      WARNING! dev mode is enabled! In this mode, Coffer runs entirely in-memory
      and starts unsealed with a single unseal key. All data is lost when it stops.

      You may need to set the following environment variables:

          $ export \(call.environment.openBao.name(for: "VAULT_ADDR"))='\(address)'
      """)
    if let certificate { printLine("    $ export VAULT_CACERT='\(certificate.authorityFile)'") }
    printLine(
      """

      The unseal key and root token are displayed below in case you want to
      seal/unseal Coffer or re-authenticate.

      Unseal Key: \(key.withBytes { Base64.encode($0) })
      Root Token: \(result.rootToken)

      Development mode should NOT be used in production installations!

      """)
  }

  /// The configuration that a file would need for the same server.
  private func configuration(
    _ host: String, _ port: Int, _ settings: NodeSettings, _ certificate: DevelopmentCertificate?
  ) -> ServerConfiguration {
    var listener = ListenerConfiguration(address: .tcp(host: host, port: port))
    listener.tls = certificate.map { TLSConfiguration(certificateFile: $0.certificateFile, keyFile: $0.keyFile) }
    var configuration = ServerConfiguration(listeners: [listener], storage: .memory)
    configuration.apiAddress = settings.apiAddress
    configuration.clusterAddress = settings.clusterAddress
    configuration.clusterName = settings.clusterName
    configuration.disableMlock = true
    return configuration
  }

  /// `host:port`, with brackets around an IPv6 host.
  static func split(_ address: String) -> (host: String, port: Int)? {
    guard let colon = address.lastIndex(of: ":"), let port = Int(address[address.index(after: colon)...]),
      (0...65535).contains(port)
    else { return nil }
    var host = address[..<colon]
    if host.hasPrefix("[") && host.hasSuffix("]") { host = host.dropFirst().dropLast() }
    return (String(host), port)
  }
}

enum MachineName {
  static var current: String {
    var buffer = [CChar](repeating: 0, count: 256)
    guard gethostname(&buffer, buffer.count - 1) == 0 else { return "" }
    return String(nullTerminated: buffer)
  }
}
