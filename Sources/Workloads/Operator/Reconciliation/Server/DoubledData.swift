internal import Primitives

/// Version 2 of the KV engine has `data` between its mount and a secret. Operators add it, so manifests must not.
package enum DoubledData {
  /// What to say after an error for this path; empty if the path has no such mistake.
  package static func hint(_ path: String) -> String {
    guard path.contains("/data/data/") else { return "" }
    return " (the path has \"data\" twice: the operator adds it, so leave it out in the manifest)"
  }
}

extension ServerError {
  func explained(_ path: String) -> ServerError {
    guard case .refused(let status, let text) = self, status == 403 || status == 404 else { return self }
    return .refused(status: status, text + DoubledData.hint(path))
  }
}
