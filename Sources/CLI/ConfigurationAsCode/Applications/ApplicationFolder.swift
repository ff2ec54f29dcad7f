internal import Primitives

/// A folder in a KV engine that belongs to one application, with all that is below it.
struct ApplicationFolder: Sendable {
  let app: String
  let mount: String
  let path: String
  let position: FilePosition

  var address: String { "\(mount)/\(path)/" }

  /// - Parameter address: of a secret or a folder, with its mount.
  func contains(_ address: String) -> Bool { address.hasPrefix(self.address) }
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
    for rotation in rotations
    where !applications.contains(where: { $0.rotations.contains { $0.position == rotation.position } }) {
      reserved += rotation.inputs.filter { $0.path != rotation.secret }.map {
        ($0.path, "the rotation \"\(rotation.name)\"", nil)
      }
    }
    for (address, owner, app) in reserved {
      let claims =
        folders.filter { $0.contains(address) }.map { ($0.app, $0.position) }
        + secrets.filter { $0.isFurther && $0.address == address }.map { ($0.app, $0.position) }
      guard let (claimant, position) = claims.first(where: { $0.0 != app }) else { continue }
      throw ConfigurationFileError(
        "the application \"\(claimant)\" cannot have \(address), which belongs to \(owner)", at: position)
    }
  }
}
