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
    switch self {
    case .absent, .refused(403, _), .refused(404, _): described(as: description + DoubledData.hint(path))
    default: self
    }
  }
}
