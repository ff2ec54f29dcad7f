package import EngineAPI
internal import JSONText
internal import LoginBrakes
internal import ManagedAccounts
internal import Primitives
internal import StorageAPI

/// The RabbitMQ engine. It creates users on demand, and deletes them when their leases end.
package enum RabbitMQ {
  package static let type = EngineType(name: "rabbitmq", mountClass: .secret, version: "v1.0.0+builtin.coffer") {
    MountedEngine(RabbitMQMount(context: $0))
  }
}

/// A mount of the engine, for one RabbitMQ server or cluster. Its storage keys:
///
/// - `config/connection`: a `BrokerRecord`;
/// - `config/lease`: the `RabbitMQLeaseSettings`;
/// - `roles/NAME`: a `RabbitMQRoleRecord`;
/// - `creations/ID`: the record of a user that has no lease yet.
struct RabbitMQMount: Engine {
  static let names: NameForm = .exact

  static let routes = configurationRoutes + roleRoutes + credentialRoutes

  let context: MountContext
  let creations: AccountCreations
  let refused: RefusedLogins
  var storage: StorageView { context.storage }
  var connection: StoredRecord<BrokerRecord> { StoredRecord(storage, "config/connection") }
  var leaseSettings: StoredRecord<RabbitMQLeaseSettings> { StoredRecord(storage, "config/lease") }
  var roles: StoredCollection<RabbitMQRoleRecord> { StoredCollection(storage, "roles/") }

  init(context: MountContext) {
    self.context = context
    creations = AccountCreations(context)
    refused = RefusedLogins(context)
  }

  var workChangesOtherSystems: Bool { true }

  func work(now: Timestamp) throws -> Timestamp? { try creations.cleanUp(now: now, delete: deleteUser) }

  func problems() throws -> [EngineProblem] { creations.problems }

  /// The management API of the configured server.
  /// - Throws: `AccountError` if none is configured.
  func api() throws -> ManagementAPI {
    guard let connection = try connection.get() else {
      throw AccountError("the connection to RabbitMQ is not configured: write config/connection", isUnavailable: true)
    }
    return api(connection)
  }

  func api(_ connection: BrokerRecord) -> ManagementAPI {
    ManagementAPI(connection, http: context.http, refused: refused)
  }
}
