internal import Primitives

/// A secrets engine, as far as it decides what its paths look like.
package struct EngineMount: Sendable, Equatable {
  /// With a slash at the end.
  package let path: String
  /// 0 for other engines than KV.
  package let kvVersion: Int64

  package init(path: String, kvVersion: Int64) {
    self.path = path
    self.kvVersion = kvVersion
  }
}

/// Finds the usual reasons why the path of a resource or template leads to no secret, and says what to change.
package enum PathProblem {
  package static let missingMount = "no secrets engine is mounted there: correct the mount, or enable the engine"

  private static let areas = ["data", "metadata", "subkeys"]
  private static let doubledData = "the path has \"data\" twice: it is added for you, so leave it out"

  /// - Parameter mount: the one that contains the path; nil if it is not known.
  package static func find(in path: String, _ mount: EngineMount?) -> String? {
    guard let mount else { return path.contains("/data/data/") ? doubledData : nil }
    let mountSegments = segments(mount.path)
    var rest = segments(path).dropFirst(mountSegments.count)
    let hasArea = rest.first.map(areas.contains) ?? false
    switch mount.kvVersion {
    case 1 where hasArea:
      return "\(mount.path) has version 1 of the KV engine, and the path is one for version 2: "
        + "write type: kv-v1 (in a store: version: v1; in a template: no data/)"
    case 1: break
    case 2 where !hasArea:
      return "\(mount.path) has version 2 of the KV engine, and the path is one for version 1: "
        + "write type: kv-v2 (in a store: version: v2)"
    case 2:
      rest = rest.dropFirst()
      if rest.first == "data" { return doubledData }
    default: return nil
    }
    return rest.count > mountSegments.count && rest.starts(with: mountSegments)
      ? "the path repeats the mount \(mount.path): leave it out at the start of the secret's path" : nil
  }

  static func segments(_ path: String) -> [String] {
    path.utf8.split(separator: UInt8(ascii: "/")).map { String(decoding: $0, as: UTF8.self) }
  }
}
