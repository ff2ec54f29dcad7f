internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

/// Counts the secrets that a plugin has revoked without the data of their responses. It may have found nothing to
/// revoke and still reported success, and most revocations have no client that could read a warning.
struct UnconfirmedRevocations: Sendable {
  static let warning: String =
    "the lease is from a migration that dropped the data of its response, so the plugin may not have found the secret"

  private static let key: String = "unconfirmed-revocations"

  let storage: StorageView

  func note(_ leaseID: String) throws {
    try storage.transaction { transaction in
      let count = try transaction.get(Self.key).flatMap { try JSONParser.parse($0)["count"]?.int64Value } ?? 0
      transaction.put(Self.key, JSONText(["count": .int(count + 1), "last": .string(leaseID)] as JSONObject).bytes)
    }
  }

  func clear() throws { if try storage.get(Self.key) != nil { try storage.delete(Self.key) } }

  func problems() throws -> [EngineProblem] {
    guard let record = try storage.get(Self.key).map({ try JSONParser.parse($0.bytes) }) else { return [] }
    let text = "\(record["count"]?.int64Value ?? 0) so far, most recently \(record["last"]?.stringValue ?? "")"
    return [EngineProblem(.unconfirmed, of: "", error: text)]
  }
}
