package import EngineAPI
internal import JSONText
internal import KubernetesClient
internal import ManagedAccounts
internal import Primitives
internal import StorageAPI

/// The Kubernetes secrets engine. It issues tokens of ServiceAccounts, and creates the accounts and their rights if a
/// role says so.
package enum KubernetesSecrets {
  package static let type = EngineType(name: "kubernetes", mountClass: .secret, version: "v1.0.0+builtin.coffer") {
    MountedEngine(KubernetesMount(context: $0))
  }
}

/// A mount of the engine, for one cluster. Its storage keys:
///
/// - `config`: the `KubernetesMountConfiguration`;
/// - `roles/NAME`: a `KubernetesRoleRecord`;
/// - `creations/ID`: the record of an account that has no lease yet.
struct KubernetesMount: Engine {
  static let names: NameForm = .exact

  static let routes = configurationRoutes + roleRoutes + tokenRoutes

  let context: MountContext
  let pod: PodEnvironment
  let creations: AccountCreations
  var configuration: StoredRecord<KubernetesMountConfiguration> {
    StoredRecord(context.storage, KubernetesMountConfiguration.key)
  }
  var roles: StoredCollection<KubernetesRoleRecord> { StoredCollection(context.storage, "roles/") }

  init(context: MountContext, pod: PodEnvironment = .current) {
    self.context = context
    self.pod = pod.limited(to: context.access)
    creations = AccountCreations(context)
  }

  var workChangesOtherSystems: Bool { true }

  func work(now: Timestamp) throws -> Timestamp? { try creations.cleanUp(now: now, delete: deleteAccount) }

  func remainder(of lease: LeaseRequest) -> String? {
    lease.kind == Self.createdAccountKind ? nil : "the token of the ServiceAccount, until it expires"
  }

  func revoke(_ lease: LeaseRequest) throws {
    // The token of an existing ServiceAccount cannot be revoked. It expires with its lease.
    if lease.kind == Self.createdAccountKind { try creations.revoke(lease, delete: deleteAccount) }
  }
}
