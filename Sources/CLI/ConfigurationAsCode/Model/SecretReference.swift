package import FieldCopies
internal import Primitives

/// Where a secret is. Files contain references in place of secrets.
package enum SecretReference: Sendable, Equatable {
  /// `${env.NAME}`
  case environment(String)
  /// `${file.PATH}`
  case file(String)
  /// `${kv.PATH#KEY}`, the path as `coffer kv get` takes it.
  case secret(path: String, key: String)

  /// Nil if the whole text is not one reference.
  package init?(_ text: String) {
    guard text.hasPrefix("${"), text.hasSuffix("}") else { return nil }
    let inner = text.dropFirst(2).dropLast()
    guard !inner.contains("}") else { return nil }
    func rest(_ prefix: String) -> String? {
      inner.hasPrefix(prefix) && inner.utf8.count > prefix.utf8.count ? String(inner.dropFirst(prefix.count)) : nil
    }
    if let name = rest("env.") {
      self = .environment(name)
    } else if let path = rest("file.") {
      self = .file(path)
    } else if let path = rest("kv."), let hash = path.utf8.lastIndex(of: UInt8(ascii: "#")) {
      let key = String(path[path.utf8.index(after: hash)...])
      guard hash != path.startIndex, !key.isEmpty else { return nil }
      self = .secret(path: String(path[..<hash]), key: key)
    } else {
      return nil
    }
  }

  /// Whether the reference leads to a field of a KV secret.
  /// - Parameters:
  ///   - owner: the namespace of the secret.
  ///   - namespace: that of the object with the reference.
  package func names(_ address: FieldAddress, of owner: String, from namespace: String) -> Bool {
    guard case .secret(let path, let key) = self else { return false }
    return key == address.field && namespace + path.trimming("/") == owner + address.secret
  }

  package var text: String {
    switch self {
    case .environment(let name): "${env.\(name)}"
    case .file(let path): "${file.\(path)}"
    case .secret(let path, let key): "${kv.\(path)#\(key)}"
    }
  }
}
