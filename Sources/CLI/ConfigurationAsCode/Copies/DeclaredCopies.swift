internal import FieldCopies
package import Primitives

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

  /// Who can read the secrets of each application through its policies, according to the configuration files. The keys
  /// are the names of the applications, after their namespaces.
  package var applicationReaders: StringMap<[String]> {
    var readers: StringMap<[String]> = [:]
    for part in tree {
      let holders = PolicyHolders(part.objects)
      for policy in part.objects where !policy.app.isEmpty && policy.kind.name == "policy" {
        readers[part.namespace + policy.app, default: []] += holders.holders(of: policy.name).map(\.description)
      }
    }
    return readers.mapValues { $0.withoutDuplicates() }
  }

  func checkCopies() throws(ConfigurationFileError) {
    let byTarget = StringMap(secrets.flatMap(\.copies).map { ($0.target.description, $0) }) { first, _ in first }
    let rotated = StringSet(rotations.flatMap { rotation in rotation.fields.map { "\(rotation.secret)#\($0)" } })
    for secret in secrets {
      for copy in secret.copies {
        guard let validationError = validationError(of: copy, byTarget, rotated: rotated) else { continue }
        throw ConfigurationFileError(
          "\(copy.source) cannot be copied to \(copy.target): \(validationError)", at: secret.position)
      }
    }
  }

  /// - Parameter copies: by their targets.
  /// - Parameter rotated: the fields that rotations replace.
  private func validationError(of copy: FieldCopy, _ copies: StringMap<FieldCopy>, rotated: StringSet) -> String? {
    if let first = copies[copy.source.description] {
      return "it is a copy itself, of \(first.source)"
    }
    if copy.source.secret == copy.target.secret { return "that is the same secret" }
    if children.contains(where: { (namespace + copy.source.secret).hasPrefix($0.namespace) }) {
      return "it is in another namespace"
    }
    if rotated.contains(copy.target.description) {
      return "a rotation replaces that field. Rotate the source"
    }
    let fitsMetadata = copy.markOfSource.name.utf8.count <= 128 && copy.markOfTarget.value.utf8.count <= 512
    return fitsMetadata && FieldAddress(copy.target.description) != nil ? nil : "a name is too long, or has a #"
  }
}
