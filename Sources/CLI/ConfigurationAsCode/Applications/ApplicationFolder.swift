internal import Primitives

/// A folder in a KV engine that belongs to one application, with all that is below it.
struct ApplicationFolder: Sendable {
  let app: String
  let mount: String
  let path: String
  let position: FilePosition

  var address: String { "\(mount)/\(path)/" }

  /// The addresses of all folders that would contain a secret or a folder, the outermost first.
  /// - Parameter address: with its mount.
  static func addresses(containing address: String) -> [String] {
    let bytes = address.utf8
    return bytes.indices.filter { bytes[$0] == UInt8(ascii: "/") }.map { String(decoding: bytes[...$0], as: UTF8.self) }
  }
}

extension DeclaredConfiguration {
  /// An application can read what it names, and its operators can write that. So a `secret` block and a folder must
  /// take in nothing that belongs to another application or to the administrators.
  func checkClaims() throws(ConfigurationFileError) {
    var reserved: [(address: String, owner: String, app: String?)] = []
    reserved += secrets.map { ($0.address, "the application \"\($0.app)\"", $0.app) }
    reserved += folders.map { ($0.address, "the application \"\($0.app)\"", $0.app) }
    if let versionStore { reserved.append(("\(versionStore.mount)/\(versionStore.path)", "secret_versions", nil)) }
    // The rotations of applications use only what these can read anyway.
    let ofApplications = Set(applications.flatMap(\.rotations).map(\.position))
    for rotation in rotations where !ofApplications.contains(rotation.position) {
      reserved += rotation.inputs.filter { $0.path != rotation.secret }.map {
        ($0.path, "the rotation \"\(rotation.name)\"", nil)
      }
    }
    let claimedFolders = StringMap(grouping: folders, by: \.address)
    let claimedSecrets = StringMap(grouping: secrets.filter(\.isFurther), by: \.address)
    for (address, owner, app) in reserved {
      let above = ApplicationFolder.addresses(containing: address).flatMap { claimedFolders[$0] ?? [] }
      let claims = above.map { ($0.app, $0.position) } + (claimedSecrets[address] ?? []).map { ($0.app, $0.position) }
      guard let (claimant, position) = claims.first(where: { $0.0 != app }) else { continue }
      throw ConfigurationFileError(
        "the application \"\(claimant)\" cannot have \(address), which belongs to \(owner)", at: position)
    }
  }
}
