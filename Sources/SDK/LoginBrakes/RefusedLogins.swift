internal import Cryptography
package import EngineAPI
internal import JSONText
internal import Primitives
package import SecretMemory
internal import StorageAPI

/// The logins of one mount that another system has refused. They are stored, because that system keeps counting failed
/// logins through a restart or a failover.
package final class RefusedLogins: Sendable {
  private struct Stored: Record {
    var refusals: [Refusal] = []

    static let schema: RecordSchema<Stored> = RecordSchema("the refused logins") { $0.state(\.refusals, "refusals") }
  }

  /// Nothing clears the refusal of a password that was replaced, so the oldest make room.
  private static let maximumCount: Int = 256

  let context: MountContext
  private let stored: StoredRecord<Stored>
  /// Nil until they are loaded.
  private let refusals: Locked<[Refusal]?> = Locked(nil)

  package init(_ context: MountContext) {
    self.context = context
    stored = StoredRecord(context.storage, "refused-logins")
  }

  /// - Parameters:
  ///   - account: what tells the account from the mount's others, such as its server and name.
  ///   - passwords: all that a login would try.
  package func brake(for account: [String], passwords: [SecretBytes]) -> LoginBrake {
    let digests = passwords.map { password in password.withBytes { Hex.encode(HashFunction.sha256.digest(of: $0)) } }
    let login: JSONValue = [.string(context.uuid), .strings(account), .strings(digests)]
    return LoginBrake(logins: self, login: Hex.encode(HashFunction.sha256.digest(of: JSONText(login).bytes)))
  }

  /// For a mount with a single account, when that gets a password.
  package func removeAll(in transaction: inout Transaction) {
    refusals.withLock { $0 = [] }
    transaction.delete(stored.key)
  }

  /// Reads or changes the refusal of a login in memory.
  func access<R: Sendable>(_ login: String, _ body: (inout Refusal?) -> R) throws -> R {
    let loaded = try refusals.withLock { $0 } ?? stored.get()?.refusals ?? []
    return refusals.withLock { all in
      let known = all ?? loaded
      var refusal = known.first { constantTimeEqual($0.login, login) }
      let result = body(&refusal)
      let others = known.filter { !constantTimeEqual($0.login, login) }
      all = refusal.map { Array(others.suffix(Self.maximumCount - 1)) + [$0] } ?? others
      return result
    }
  }

  func save() {
    do {
      try context.storage.transaction { transaction in
        // The read makes concurrent calls conflict, so that the newest state is written last.
        _ = try transaction.get(stored.key)
        stored.put(Stored(refusals: refusals.withLock { $0 ?? [] }), in: &transaction)
      }
    } catch { context.log("the refused logins could not be stored", [:]) }
  }
}
