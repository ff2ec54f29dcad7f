internal import FieldCopies
internal import Primitives

extension DeclaredConfiguration {
  /// The KV secrets that the configuration files declare, in all namespaces, with fields copied from other secrets.
  package var secretsWithCopies: [ApplicationSecret] { tree.flatMap(\.secrets).filter { !$0.copies.isEmpty } }

  /// Returns the KV secrets in the configuration files that copy a field from the secret that `rotation` rotates. Each
  /// lists only its copies of that secret's fields.
  package func secrets(copying rotation: DeclaredRotation) -> [ApplicationSecret] {
    secretsWithCopies.filter { $0.namespace == rotation.namespace }.compactMap { secret in
      var secret = secret
      secret.copies.removeAll { $0.source.secret != rotation.secret }
      return secret.copies.isEmpty ? nil : secret
    }
  }

  /// Returns who can read the secret through its application's policies, according to the configuration files.
  package func readers(of secret: ApplicationSecret) -> [String] {
    guard let part = tree.first(where: { $0.namespace == secret.namespace }) else { return [] }
    let holders = PolicyHolders(part.objects)
    return part.objects.filter { $0.app == secret.app && $0.kind.name == "policy" }
      .flatMap { holders.holders(of: $0.name).map(\.description) }.withoutDuplicates()
  }

  func checkCopies() throws(ConfigurationFileError) {
    for secret in secrets {
      for copy in secret.copies {
        guard let validationError = validationError(of: copy) else { continue }
        throw ConfigurationFileError(
          "\(copy.source) cannot be copied to \(copy.target): \(validationError)", at: secret.position)
      }
    }
  }

  private func validationError(of copy: FieldCopy) -> String? {
    if let first = secrets.lazy.flatMap(\.copies).first(where: { $0.target == copy.source }) {
      return "it is a copy itself, of \(first.source)"
    }
    if copy.source.secret == copy.target.secret { return "that is the same secret" }
    if children.contains(where: { (namespace + copy.source.secret).hasPrefix($0.namespace) }) {
      return "it is in another namespace"
    }
    if rotations.contains(where: { $0.secret == copy.target.secret && $0.fields.contains(copy.target.field) }) {
      return "a rotation replaces that field. Rotate the source"
    }
    let fitsMetadata = copy.markOfSource.name.utf8.count <= 128 && copy.markOfTarget.value.utf8.count <= 512
    return fitsMetadata && FieldAddress(copy.target.description) != nil ? nil : "a name is too long, or has a #"
  }
}
