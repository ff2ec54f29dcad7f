package import EngineAPI
internal import JOSE
internal import KubernetesClient
internal import Primitives
internal import StorageAPI

/// The auth method for pods, which log in with the token of their ServiceAccount.
package enum Kubernetes {
  package static let type = EngineType(name: "kubernetes", mountClass: .auth, version: "v1.0.0+builtin.coffer") {
    MountedEngine(KubernetesMethod(context: $0))
  }
}

/// One mount of the auth method, for one cluster. Its storage keys:
///
/// - `config`: the connection to the API server;
/// - `role/NAME`: a role. The name is in lower case.
final class KubernetesMethod: Engine {
  static let names: NameForm = .lowercased
  static let routes = loginRoutes + configurationRoutes + checkRoutes + roleRoutes + admissionRoutes
  static let configurationKey = "config"

  let context: MountContext
  let pod: OwnPod
  let keys = ClusterKeyCache()
  let roles: StoredCollection<KubernetesRole>
  private let currentConfiguration = Locked<StoredConfiguration?>(nil)
  private let parsedKeys = Locked<(configuration: CommitIndex, keys: [VerificationKey])?>(nil)

  /// - Parameter pod: the credentials of the pod in which the server runs, if it runs in one.
  init(context: MountContext, pod: PodFolder = .default) {
    self.context = context
    self.pod = OwnPod(pod, access: context.access)
    roles = StoredCollection(context.storage, "role/", cache: DecodedRecords())
  }

  var storage: StorageView { context.storage }

  /// The index changes with each write.
  typealias StoredConfiguration = (value: KubernetesLoginConfiguration, index: CommitIndex)

  func configuration() throws -> StoredConfiguration? {
    guard let stored = try storage.get(Self.configurationKey) else {
      currentConfiguration.withLock { $0 = nil }
      return nil
    }
    if let current = currentConfiguration.withLock({ $0 }), current.index == stored.index { return current }
    let configuration = (try KubernetesLoginConfiguration(encoded: stored.bytes), stored.index)
    currentConfiguration.withLock { $0 = configuration }
    return configuration
  }

  /// The keys of `pem_keys`. Parsing them takes longer than verifying a signature with them.
  func configuredKeys(_ configuration: StoredConfiguration) throws(EngineError) -> [VerificationKey] {
    if let parsed = parsedKeys.withLock({ $0 }), parsed.configuration == configuration.index { return parsed.keys }
    let keys = try configuration.value.verificationKeys()
    parsedKeys.withLock { $0 = (configuration.index, keys) }
    return keys
  }
}
