package import CommandFramework
internal import Primitives

/// The server that the operator uses for a VaultAuth without a connection.
package struct DefaultServer: Sendable, Equatable {
  private static let addressFlag = Flag<String>(
    "default-address",
    "URL of the server for a VaultAuth without vaultConnectionRef, while the operator's namespace has no VaultConnection \"default\". One of -address."
  )
  private static let authorityFlag = Flag<String>(
    "default-ca-secret", "The Secret with ca.crt for -default-address, in the operator's namespace.")

  package static var flags: [any AnyFlag] { [addressFlag, authorityFlag] }

  /// Empty for none.
  package private(set) var address = ""
  package private(set) var authoritySecret = ""

  package init() {}

  /// - Parameter trusted: the servers that may get tokens of ServiceAccounts.
  package init(_ call: Invocation, trusted: [String]) throws(CommandFailure) {
    address = call[Self.addressFlag]
    authoritySecret = call[Self.authorityFlag]
    if address.isEmpty {
      if !authoritySecret.isEmpty { throw .local("-default-ca-secret needs -default-address") }
    } else if !trusted.contains(address) && !trusted.contains("*") {
      throw .local("-default-address gets tokens of ServiceAccounts, so add -address=\(address)")
    }
  }

  /// The flags that give these settings.
  var arguments: [String] {
    [(Self.addressFlag, address), (Self.authorityFlag, authoritySecret)].filter { !$0.1.isEmpty }
      .map { "-\($0.0.name)=\($0.1)" }
  }
}
