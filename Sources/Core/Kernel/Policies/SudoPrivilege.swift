internal import Primitives
package import Tokens

extension ActiveState {
  /// True if the token has `sudo` on the path. Root tokens have it everywhere.
  package func hasSudo(_ token: TokenEntry, path: String) throws -> Bool {
    try token.isRoot || acl(for: token).capabilities(path).contains("sudo")
  }
}
