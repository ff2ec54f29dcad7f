internal import Files
internal import Glibc
internal import Primitives

/// A file that a person creates and the server deletes. So a machine that is set up again from nothing has no
/// permission.
package struct FilePermission: Permission {
  private let path: String
  private let claim: ClaimFile

  package init(path: String) {
    self.path = path
    claim = ClaimFile(path: path + ".claim")
  }

  package var name: String { "the file \(path)" }
  package var renewal: String {
    (File.exists(claim.path) ? "delete \(claim.path) and " : "") + "create \(name) on the node that initialises"
  }

  /// Whether the file is in this folder or below it, also by way of links.
  package func isInside(_ folder: String) -> Bool {
    func parts(_ path: String) -> [[UInt8]] {
      (File.resolved(path) ?? path).utf8.split(separator: UInt8(ascii: "/")).map(Array.init)
    }
    return parts(ClaimFile.folder(of: path)).starts(with: parts(folder))
  }

  package func state() throws -> PermissionState {
    guard File.exists(path) else {
      if errno == ENOENT { return .spent }
      throw FileFailure(.find, path)
    }
    return try claim.read().map(PermissionState.claimed) ?? .unused
  }

  package func take(_ new: Claim) throws { try claim.create(new) }

  package func spend() throws {
    // In the other order, the permission would be unused again for a moment.
    try ClaimFile.remove(path)
    try claim.remove()
  }
}
