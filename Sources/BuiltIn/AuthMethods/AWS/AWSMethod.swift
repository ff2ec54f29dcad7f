package import AWSClient
package import EngineAPI
internal import Primitives
internal import StorageAPI

/// The auth method for users, roles and machines of AWS.
///
/// A user or role signs a GetCallerIdentity request but does not send it (the type `iam`). The server sends it to AWS,
/// which responds with the client's identity. A machine shows a document about itself that AWS has signed (`ec2`).
package enum AWSLogins {
  package static func type(_ aws: AWSAccess) -> EngineType {
    EngineType(name: "aws", mountClass: .auth, version: "v1.0.0+builtin.coffer") {
      MountedEngine(
        AWSMethod(context: $0, address: aws.address, ownCredentials: aws.limited(to: $0.access).ownCredentials))
    }
  }
}

/// One mount of the auth method. Its storage keys:
///
/// - `config/client`: a `AWSClientConfiguration`;
/// - `config/identity`: an `IdentityConfiguration`;
/// - `config/certificate/NAME`: a `CertificateRecord`;
/// - `config/sts/ACCOUNT`: an `AccountRole`;
/// - `config/tidy/LIST`: a `TidySettings`;
/// - `role/NAME`: an `AWSRole`. The name is in lower case;
/// - `identity-accesslist/ID`: an `AccessEntry` for each machine that has logged in;
/// - `roletag-denylist/TAG`: a `DeniedTag`. The tag is encoded in base64 for URLs.
final class AWSMethod: Engine {
  static let names: NameForm = .lowercased
  static let routes: [Route<AWSMethod>] =
    loginRoutes + clientRoutes + identityRoutes + certificateRoutes + accountRoutes + roleRoutes
    + tagRoutes + accessListRoutes + tidyRoutes

  let context: MountContext
  let address: @Sendable (_ service: String, _ region: String) -> String
  private let ownCredentials: AWSAccess.Credentials?
  private let roleCache = DecodedRecords<AWSRole>()
  private let certificateCache = DecodedRecords<CertificateRecord>()
  private let access = Locked<OwnAWSRequests?>(nil)

  init(
    context: MountContext, address: @escaping @Sendable (_ service: String, _ region: String) -> String,
    ownCredentials: AWSAccess.Credentials? = nil
  ) {
    self.context = context
    self.ownCredentials = ownCredentials
    self.address = address
  }

  var storage: StorageView { context.storage }
  var client: StoredRecord<AWSClientConfiguration> { StoredRecord(storage, AWSClientConfiguration.key) }
  var identity: StoredRecord<IdentityConfiguration> { StoredRecord(storage, IdentityConfiguration.key) }
  var accountRoles: StoredCollection<AccountRole> { StoredCollection(storage, AccountRole.folder) }
  var roles: StoredCollection<AWSRole> { StoredCollection(storage, AWSRole.folder, cache: roleCache) }
  var accessList: StoredCollection<AccessEntry> { StoredCollection(storage, AccessEntry.folder) }
  var addedCertificates: StoredCollection<CertificateRecord> {
    StoredCollection(storage, CertificateRecord.folder, cache: certificateCache)
  }

  func clientConfiguration() throws -> AWSClientConfiguration { try serverAccess().configuration }

  func identityConfiguration() throws -> IdentityConfiguration { try identity.get() ?? IdentityConfiguration() }

  /// The stored configuration, with the credentials that belong to it.
  func serverAccess() throws -> OwnAWSRequests {
    let stored = try storage.get(AWSClientConfiguration.key)
    if let access = access.withLock({ $0 }), access.index == stored?.index { return access }
    let configuration = try stored.map { try AWSClientConfiguration(encoded: $0.bytes) } ?? AWSClientConfiguration()
    let new = OwnAWSRequests(
      configuration, index: stored?.index, context: context, address: address, ownCredentials: ownCredentials)
    access.withLock { $0 = new }
    return new
  }

  /// Deletes what has expired, once an hour.
  func work(now: Timestamp) throws -> Timestamp? { try tidyIfDue(now: now) }
}
