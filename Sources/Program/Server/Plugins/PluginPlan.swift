internal import Kernel
internal import KubernetesClient
internal import PluginPrograms
internal import Primitives
internal import ServerConfiguration

/// What a server's configuration and environment mean for its plugins.
struct PluginPlan {
  var settings: PluginSettings
  /// The names of the seals whose cloud identity a plugin could use, too. Empty if plugins are disabled.
  private(set) var exposedSeals: [String] = []

  init(_ configuration: ServerConfiguration, environment: StringMap<String>) {
    let plugins = configuration.plugins
    settings = PluginSettings(folder: plugins.folder)
    guard plugins.folder != nil else { return }
    let temporaryFolders = [plugins.temporaryFolder, environment["TMPDIR"]].compactMap(\.self)
    settings.temporaryFolder = temporaryFolders.first { !$0.isEmpty } ?? settings.temporaryFolder
    settings.readablePaths = plugins.readablePaths
    settings.allowsMissingLandlock = plugins.allowsMissingLandlock
    settings.fileOwner = plugins.fileOwner
    settings.maxFilePermissions = plugins.maxFilePermissions

    protect([PodFolder.default.path], as: "the pod's ServiceAccount token", .readableIfListed)
    protect([environment["COFFER_STATUS_KUBECONFIG"]], as: "the server's kubeconfig")
    protect(configuration.files + [configuration.initialization?.folder], as: "the server's configuration")
    protect(configuration.listeners.map { $0.tls?.keyFile }, as: "a TLS key")
    protect([configuration.managedCertificate?.folder], as: "the folder of the TLS key", .written)
    protect([configuration.log.file], as: "the server's log", .written)
    if case .raft(let raft) = configuration.storage {
      protect([raft.path], as: "the data folder", .written)
      protect(raft.retryJoin.map(\.keyFile), as: "a TLS key")
    }
    for device in ConfiguredServer.auditDevices(configuration) {
      settings.protectedPaths += LocalOutput(device)?.protectedPaths ?? []
      let references = device.options.values.map { $0.after(prefix: ValueReferences.file).map(String.init) }
      protect(references, as: "the credentials of an audit device")
    }
    for seal in configuration.seals {
      let accesses = [seal.kind, seal.overridden].compactMap { $0.map { SealAccess($0, environment: environment) } }
      protect(accesses.flatMap(\.files), as: "the key or credentials of the seal \"\(seal.name)\"")
      if !seal.isDisabled, accesses.first?.usesMachineIdentity == true { exposedSeals.append(seal.name) }
    }
  }

  mutating func protect(_ paths: [String?], as name: String, _ kind: ProtectedPath.Kind = .secret) {
    for case let path? in paths where !path.isEmpty {
      settings.protectedPaths.append(ProtectedPath(path, name: name, kind: kind))
    }
  }
}

extension LocalOutput {
  var protectedPaths: [ProtectedPath] {
    switch self {
    case .snapshotFolder(let path): return [ProtectedPath(path, name: "a snapshot folder", kind: .written)]
    case .auditFile(let path, let keyFile):
      let key = keyFile.flatMap { $0.isEmpty ? nil : ProtectedPath($0, name: "the key of an audit chain") }
      return [ProtectedPath(path, name: "an audit file", kind: .written)] + [key].compactMap(\.self)
    }
  }
}
