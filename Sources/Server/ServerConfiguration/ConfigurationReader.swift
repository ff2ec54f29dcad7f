package import Primitives

/// Reads the files and folders in `server -config`, in HCL or JSON.
///
/// Files are read in the given order, and the files of a folder are sorted by name. If several files set the same
/// value, the last one wins. Stanzas of all files are combined. Environment variables override the files.
package struct ConfigurationReader: Sendable {
  private let environment: StringMap<String>
  private let files: ConfigurationFiles

  package init(environment: StringMap<String> = [:], files: ConfigurationFiles = .system) {
    self.environment = environment
    self.files = files
  }

  package func read(paths: [String]) throws(ConfigurationError) -> ServerConfiguration {
    try configuration(try ConfigurationDocuments.read(paths: paths, files))
  }

  /// The only settings that a development server takes from files. They need no listener or storage.
  package struct DevelopmentSettings: Sendable {
    package let networks: AllowedNetworks?
    package let notifications: NotificationConfiguration?
    package let plugins: PluginConfiguration
    package let files: [String]
  }

  package func developmentSettings(paths: [String]) throws(ConfigurationError) -> DevelopmentSettings {
    // Scripts pass `-config` with an empty folder.
    let paths = paths.filter { !ConfigurationDocuments.isEmptyFolder($0, files) }
    let top = TopLevel(
      documents: paths.isEmpty ? [] : try ConfigurationDocuments.read(paths: paths, files), environment: environment)
    try KeySpelling.check(top.documents)
    for storage in try top.storages() where storage.labels.first?.hasPrefix("inmem") != true {
      throw storage.error(
        "a development server keeps its data only in memory: start the server without -dev (in a container, with the "
          + "command \"server\"), or remove this stanza")
    }
    return try DevelopmentSettings(
      networks: top.namespaceNetworks(),
      notifications: NotificationConfiguration(top.stanzas("notifications", labels: 0), environment: environment),
      plugins: PluginConfiguration(top.documents, environment: environment), files: top.documents.map(\.file))
  }

  // MARK: Combining the files

  private func configuration(_ documents: [Stanza]) throws(ConfigurationError) -> ServerConfiguration {
    try KeySpelling.check(documents)
    var warnings: [String] = []
    for document in documents where document.isSet("plugin") { throw PluginConfiguration.refusal(ofBlockIn: document) }
    for document in documents { warnings += try document.checkKeys(TopLevel.keys) }
    let top = TopLevel(documents: documents, environment: environment)

    var configuration = ServerConfiguration(listeners: [], storage: .memory)
    try top.readScalars(into: &configuration, warnings: &warnings)
    configuration.plugins = try PluginConfiguration(documents, environment: environment)
    if configuration.plugins.folder != nil { configuration.files = documents.map(\.file) }

    let storages = try top.storages()
    guard let first = storages.first else { throw Self.missing("storage", documents) }
    if storages.count > 1 {
      let location = ConfigurationError.location(first.file, first.line).dropLast(2)
      throw storages[1].error("duplicate storage stanza: the first one is at \(location)")
    }
    var storageReader = StorageReader(environment: environment, files: files)
    configuration.storage = try storageReader.storage(first, ownAddress: configuration.apiAddress)
    if configuration.disableClustering, case .raft(let raft) = configuration.storage, !raft.isFileStorage {
      throw top.error("\"disable_clustering\" cannot be true with storage \"raft\"", at: "disable_clustering")
    }

    var listenerReader = ListenerReader(defaultMaxRequestDuration: configuration.defaultMaxRequestDuration)
    for stanza in try top.stanzas("listener", labels: 1) {
      let listener = try listenerReader.listener(stanza)
      let conflicts = configuration.listeners.contains { Self.conflict($0.address, listener.address) }
      if conflicts { throw stanza.error("another listener already uses this address", at: "address") }
      let rekey = "disable_unauthed_rekey_endpoints"
      if stanza.isSet(rekey), configuration.unauthenticatedAccess.contains("rekey") {
        throw stanza.error("\"\(rekey)\" cannot be true if \"enable_unauthenticated_access\" has \"rekey\"", at: rekey)
      }
      configuration.listeners.append(listener)
    }
    if configuration.listeners.isEmpty { throw Self.missing("listener", documents) }
    let disablesRootGeneration = configuration.listeners.contains { $0.disableUnauthenticatedRootGeneration }
    if disablesRootGeneration && configuration.unauthenticatedAccess.contains("generate-root") {
      throw top.error(
        "\"generate-root\" cannot be enabled if a listener has \"disable_unauthed_generate_root_endpoints\"",
        at: "enable_unauthenticated_access")
    }

    configuration.managedCertificate = try PodStanzas.managedCertificate(top.stanzas("managed_certificate", labels: 0))
    var sealEnvironment = environment
    // Commands in the pod trust its own CA through this variable. The server of a transit seal has another CA.
    if let folder = configuration.managedCertificate?.folder, environment["VAULT_CACERT"] == folder + "/ca.crt" {
      sealEnvironment["VAULT_CACERT"] = nil
    }
    var sealReader = SealReader(environment: sealEnvironment)
    configuration.seals = try sealReader.seals(top.stanzas("seal", labels: 1))
    let initialization = try OpenBaoInitialization.split(documents)
    configuration.hasOpenBaoRequests = initialization.hasRequests
    configuration.initialization = try InitializationReader(configuration: configuration)
      .initialization(initialization.own)
    configuration.disasterRecovery = try PodStanzas.disasterRecovery(
      top.stanzas("disaster_recovery", labels: 0), configuration.initialization)
    configuration.notifications = try NotificationConfiguration(
      top.stanzas("notifications", labels: 0), environment: environment)
    var auditReader = AuditReader()
    configuration.auditDevices = try auditReader.devices(top.stanzas("audit", labels: 2))
    configuration.auditFiles = try auditReader.files(top.stanzas("audit_files", labels: 0))
    configuration.warnings =
      warnings + storageReader.warnings + listenerReader.warnings + sealReader.warnings + auditReader.warnings
    return configuration
  }

  private static func missing(_ name: String, _ documents: [Stanza]) -> ConfigurationError {
    ConfigurationError(
      file: documents.count == 1 ? documents[0].file : "",
      message: "a \"\(name)\" stanza is required" + documents.map { $0.unknownKeys(TopLevel.keys) }.joined())
  }

  private static func conflict(_ a: ListenerConfiguration.Address, _ b: ListenerConfiguration.Address) -> Bool {
    switch (a, b) {
    case (.tcp(let host, let port), .tcp(let other, let otherPort)): port != 0 && host == other && port == otherPort
    case (.unix(let path, _, _, _), .unix(let other, _, _, _)): path == other
    default: false
    }
  }
}
