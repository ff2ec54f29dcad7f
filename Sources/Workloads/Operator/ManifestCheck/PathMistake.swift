internal import JSONText
internal import Primitives

/// Finds the usual reasons why a path of a manifest leads to no secret.
enum PathMistake {
  private static let areas = ["data", "metadata", "subkeys"]

  /// - Parameter answer: what the server says about the path. Earlier releases do not name its mount.
  static func find(in path: String, _ answer: JSONObject) -> String? {
    guard let mount = answer["mount"]?.stringValue else { return nil }
    if mount.isEmpty { return "no secrets engine is mounted there" }
    let mountSegments = segments(mount)
    var rest = segments(path).dropFirst(mountSegments.count)
    let hasArea = rest.first.map(areas.contains) ?? false
    switch answer["kv_version"]?.int64Value {
    case 1 where hasArea: return "\(mount) has version 1 of the KV engine, and the path is one for version 2"
    case 1: break
    case 2 where !hasArea: return "\(mount) has version 2 of the KV engine, and the path is one for version 1"
    case 2:
      rest = rest.dropFirst()
      if rest.first == "data" { return "the path has \"data\" twice; the operator adds it" }
    default: return nil
    }
    return rest.count > mountSegments.count && rest.starts(with: mountSegments)
      ? "the path repeats the mount \(mount)" : nil
  }

  private static func segments(_ path: String) -> [String] {
    path.utf8.split(separator: UInt8(ascii: "/")).map { String(decoding: $0, as: UTF8.self) }
  }
}
