internal import AccessPolicy
internal import EngineAPI
package import Primitives
package import SecretMemory
import StorageAPI

/// Named rules for generated passwords.
package struct PasswordPolicies: Sendable {
  private let store: any LogicalStore

  init(store: any LogicalStore) { self.store = store }

  package func text(_ name: String) throws -> String? {
    try store.get(StoragePaths.passwordPolicies + name).map { String(decoding: $0.bytes, as: UTF8.self) }
  }

  /// Empty if the policy names none. It has no effect, but clients such as Terraform expect to read what they wrote.
  package func entropySource(_ name: String) throws -> String {
    try store.get(StoragePaths.passwordEntropy + name).map { String(decoding: $0.bytes, as: UTF8.self) } ?? ""
  }

  /// Generates a password with the named policy.
  /// - Throws: an `EngineError` with the bare reason if the policy does not exist or cannot be satisfied. Vault's engines
  ///   introduce it differently.
  package func generate(_ name: String, random: RandomSource) throws -> SecretBytes {
    guard let text = try text(name) else {
      throw EngineError.invalid("no password policy found")
    }
    do { return SecretBytes(copying: try PasswordPolicy(text: text).generate(random).utf8) } catch {
      throw EngineError.invalid("\(error)")
    }
  }

  package func names() throws -> [String] {
    try store.names(below: StoragePaths.passwordPolicies)
  }

  package func put(_ name: String, text: String, entropySource: String = "") throws {
    var batch = WriteBatch()
    batch.put(StoragePaths.passwordPolicies + name, Array(text.utf8))
    if entropySource.isEmpty {
      batch.delete(StoragePaths.passwordEntropy + name)
    } else {
      batch.put(StoragePaths.passwordEntropy + name, Array(entropySource.utf8))
    }
    _ = try store.commit(batch)
  }

  package func delete(_ name: String) throws {
    var batch = WriteBatch()
    batch.delete(StoragePaths.passwordPolicies + name)
    batch.delete(StoragePaths.passwordEntropy + name)
    _ = try store.commit(batch)
  }
}
