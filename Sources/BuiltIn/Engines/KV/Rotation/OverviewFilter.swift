internal import EngineAPI
internal import Primitives

/// Keeps out of `rotation/` and `ages/` what the caller's policies hide below `rotation/` or `metadata/`. Unlike a
/// scan, these lists show metadata, so a `deny` for a single secret counts, too.
struct OverviewFilter: NameFilter {
  private let origin: any CallOrigin
  private let rotation: String
  private let metadata: String
  private let needsGrant: Bool

  /// - Parameter needsGrant: shows only secrets that a rule with `list` covers below `rotation/`. A rule for a single
  ///   level, such as `secret/+/`, lets the request pass, but is not meant for all folders.
  static func all(for call: Call, below folder: String, needsGrant: Bool) throws -> [any NameFilter] {
    let own = OverviewFilter(
      origin: call.origin, rotation: call.mountPoint + "rotation/" + folder,
      metadata: call.mountPoint + "metadata/" + folder, needsGrant: needsGrant)
    return try [own] + [own.rotation, own.metadata].compactMap { try call.origin.nameFilter(.scan, $0) }
  }

  func shows(_ name: String) throws -> Bool {
    try !origin.denies(.read, rotation + name) && !origin.denies(.read, metadata + name)
      && (!needsGrant || origin.grants(.list, rotation + name))
  }

  func entering(_ subfolder: String) -> (any NameFilter)? { self }
}
