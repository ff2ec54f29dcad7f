package import KubernetesClient
package import Primitives
internal import WorkloadAccess

/// What the attempts for one object pass on to each other. It is lost when the operator restarts, so anything that must
/// outlive the process belongs in the cluster instead.
package struct ObjectMemory: Sendable {
  /// One version of a Secret, with a digest of what it contains.
  package struct KnownSecret: Sendable, Equatable {
    private let uid: String
    private let resourceVersion: String
    private let digest: String

    package init(_ secret: KubernetesObject, digest: String = "") {
      uid = secret.uid
      resourceVersion = secret.resourceVersion
      self.digest = digest
    }

    package func isVersion(of secret: KubernetesObject) -> Bool { self == KnownSecret(secret, digest: digest) }
  }

  /// What tells whether another operator writes the object, too.
  package struct Writes: Sendable {
    package let uid: String
    /// The number of the take-over since which Coffer serves the object.
    package let round: Int
    package let since: Timestamp
    /// The fields of the status that operators write at a sync, as Coffer has left them.
    package var bookkeeping: [String] = []
    /// The `resourceVersion` of the Secret as Coffer has left it.
    package var secretVersion: String?
    package var otherWriter: String?

    package init(uid: String, round: Int, since: Timestamp) {
      self.uid = uid
      self.round = round
      self.since = since
    }
  }

  package init() {}

  // MARK: The object

  package var writes: Writes?
  /// Whether a store or generator of the object has had `controller: coffer` since the original operator was last gone.
  package var hasNamedCoffer: Bool = false
  /// Whether Coffer has last served the object beside a pod of the original operator.
  package var isBesideOriginal: Bool = false
  /// The labels and annotations at the last sync, without those of deployment tools.
  package var syncedMetadata: String?
  /// What a VaultStaticSecret without an interval was last synced with, and the digest of its data.
  package var settled: (inputs: String, digest: String)?
  /// For each namespace, the version of a cluster-wide resource's child, and a digest of what was asked of it.
  package var children: StringMap<(version: String, wanted: String)> = [:]
  /// The generation of an injected workload whose login has worked.
  package var checkedGeneration: Int64?

  // MARK: Its Secret

  package var intactSecret: KnownSecret?
  package var writtenSecret: KnownSecret?
  /// The hash of the data that an ExternalSecret has delivered last.
  package var deliveredData: String?
  /// After the first rendering, a Secret without a record of its inputs is no longer that of another operator.
  var hasRendered: Bool = false
  /// The annotation of `SecretOrigin`. Empty if the Secret has none.
  var origin: String?
  var hasReportedHold: Bool = false

  // MARK: Servers and credentials

  /// When each server has last refused to tell the state of its data, by address.
  var stateRefusals: StringMap<Timestamp> = [:]
  /// Whether a path is in a KV engine, by namespace and path.
  var isInKV: StringMap<Bool> = [:]
  /// The path that had a secret last time, by the first of the paths at which it can be.
  package var places: StringMap<String> = [:]
  /// The path to read for each path in an agent's templates. Empty where each request creates a secret.
  package var staticPaths: StringMap<String> = [:]
  /// A digest of the value that a VaultDynamicSecret without a lease has delivered.
  package var deliveredValue: String?
  /// The IDs of the tokens with which an ExternalSecret's generated credentials end.
  package var generatorTokens: [String]?
  /// The certificate in the Secret, by delivery.
  var certificates: StringMap<IssuedLeaf?> = [:]
  var hasReportedFailedCheck: Bool = false

  // MARK: Pods and restarts

  /// The record of replaced values, until the resource has it.
  var unwrittenValues: ReplacedValues?
  /// The IDs of the KV versions and rotations that the Secret has, by their complete paths.
  var deliveredSources: StringMap<String> = [:]
  /// When to look again which of the replaced values pods still have.
  var nextListing: Timestamp?
  /// Whether an injected workload's restart has waited for further changes.
  package var hasDelayedRestart: Bool = false
  /// What the Secret was made of at the last restart, and the restarts for it.
  var restarts: (inputs: String, times: RecentTimes)?
  var repairs: RecentTimes = RecentTimes()
  /// When each workload was first seen rolled out after a restart, by its title.
  var rollouts: StringMap<(restart: String, since: Timestamp)> = [:]
}
