package import AWSClient
package import EngineAPI
internal import JSONText
internal import ManagedAccounts
internal import Primitives
internal import StorageAPI

/// The AWS engine. It issues temporary credentials of roles, creates IAM users on demand, and rotates the access keys
/// of existing users.
package enum AWSSecrets {
  package static func type(_ aws: AWSAccess) -> EngineType {
    EngineType(name: "aws", mountClass: .secret, version: "v1.0.0+builtin.coffer", engine: AWSMount.self) {
      MountedEngine(AWSMount(context: $0, aws: aws))
    }
  }
}

/// A mount of the engine, for one AWS account. Its storage keys:
///
/// - `config/root`: a `RootConfiguration`;
/// - `config/lease`: the `AWSLeaseSettings`;
/// - `roles/NAME`: a `AWSRoleRecord`;
/// - `static-roles/NAME`: a `StaticRole`;
/// - `rotations/NAME`: a `KeyJournal`;
/// - `creations/ID`: the record of a user that has no lease yet;
/// - `verified-restore`: see `RestoreVerification`.
struct AWSMount: Engine {
  static let names: NameForm = .exact

  static let routes = configurationRoutes + roleRoutes + credentialRoutes + staticRoleRoutes

  let context: MountContext
  let aws: AWSAccess
  /// The server's own credentials for the current region, which are kept until they expire.
  let ownSources = Locked<StringMap<any AWSCredentialSource>>([:])
  let creations: AccountCreations
  let rotations = PasswordRotations()
  let restored: RestoreVerification
  let daily: DailyVerification
  var storage: StorageView { context.storage }
  var rootConfiguration: StoredRecord<RootConfiguration> { StoredRecord(storage, "config/root") }
  var leaseSettings: StoredRecord<AWSLeaseSettings> { StoredRecord(storage, "config/lease") }
  var roles: StoredCollection<AWSRoleRecord> { StoredCollection(storage, "roles/") }
  var journals: StoredCollection<KeyJournal> { StoredCollection(storage, "rotations/") }
  var staticRoles: StoredCollection<StaticRole> { StoredCollection(storage, StaticRole.folder) }

  init(context: MountContext, aws: AWSAccess) {
    self.context = context
    self.aws = aws.limited(to: context.access)
    creations = AccountCreations(context)
    restored = RestoreVerification(context)
    daily = DailyVerification(context)
  }

  var workChangesOtherSystems: Bool { true }

  func work(now: Timestamp) throws -> Timestamp? {
    // An error in one task must not prevent the other.
    let tasks: [() throws -> Timestamp?] = [
      { try creations.cleanUp(now: now, delete: deleteUser) },
      { try rotateDueKeys(now: now) },
    ]
    let times = tasks.map { task -> Timestamp? in
      do { return try task() } catch {
        context.log("a background task failed and will be retried", [:])
        return now + Self.pauseAfterFailure
      }
    }
    return times.compactMap(\.self).min()
  }

  private static let pauseAfterFailure = TimeSpan.seconds(15)

  func problems() throws -> [EngineProblem] {
    try rotations.problems(in: storage) + restored.problems + creations.problems
      + rotations.conflicts.problems(search: conflicts)
  }

  func remainder(of lease: LeaseRequest) -> String? {
    lease.kind == Self.userKind ? nil : "the temporary credentials, until they expire"
  }

  func revoke(_ lease: LeaseRequest) throws {
    // Temporary credentials cannot be revoked. They expire with their lease.
    if lease.kind == Self.userKind { try creations.revoke(lease, delete: deleteUser) }
  }

  func renew(_ lease: LeaseRequest, increment: TimeSpan) throws -> LeaseRequest {
    let settings = try leaseSettings.get() ?? AWSLeaseSettings()
    var renewed = lease
    renewed.ttl = increment > .zero ? increment : settings.ttl
    renewed.maxTTL = settings.maxTTL
    return renewed
  }
}
