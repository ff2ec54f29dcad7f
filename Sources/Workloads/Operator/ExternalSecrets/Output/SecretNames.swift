internal import Primitives

/// Names that the External Secrets Operator uses, and that tools look for.
package enum SecretNames {
  package static let managedLabel = "reconcile.external-secrets.io/managed"
  package static let ownerLabel = "reconcile.external-secrets.io/created-by"
  package static let hashAnnotation = "reconcile.external-secrets.io/data-hash"

  /// Under this name the API server records which fields an ExternalSecret wrote.
  static func fieldManager(of owner: String) -> String {
    let name = "externalsecrets.external-secrets.io/\(owner)"
    // Longer names are hashed, because the API server allows 128 characters.
    return owner.utf8.count > 63
      ? "externalsecrets.external-secrets.io/\(DataHash.digest(owner))" : name
  }
}
