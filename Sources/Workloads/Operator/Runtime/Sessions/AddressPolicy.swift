internal import Primitives

/// The servers that may get tokens of ServiceAccounts.
///
/// Whoever may write a VaultConnection or SecretStore chooses its address. A token that the API server accepts would
/// let the owner of that address act as the account.
package struct AddressPolicy: Sendable {
  private let addresses: [String]
  private let admitsAll: Bool

  /// - Parameter addresses: `*` admits all.
  package init(_ addresses: [String]) {
    admitsAll = addresses.contains { $0 == "*" }
    self.addresses = addresses.map(Self.normalized)
  }

  package func admits(_ address: String) -> Bool {
    admitsAll || addresses.contains { $0 == Self.normalized(address) }
  }

  private static func normalized(_ address: String) -> String {
    var text = address.lowercased()
    while text.hasSuffix("/") { text.removeLast() }
    return text
  }
}
