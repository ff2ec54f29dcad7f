internal import Primitives

/// The files and folders that a process has been allowed to read. A rule of Landlock belongs to an inode, and a process
/// cannot get further ones, so only a new process can read a file that has replaced one of these.
final class GrantedFiles: Sendable {
  private typealias Inode = FileLocation.Inode

  /// They change often, and a plugin may read them for any request.
  private static let resolverFiles: [String] = ["/etc/hosts", "/etc/resolv.conf"]
  /// Only the start of a program reads it.
  private static let loaderCache: String = "/etc/ld.so.cache"

  private let urgent: [String]
  private let all: [String]
  private let granted: [Inode]
  /// What each path led to when it was last found in order.
  private let known: Locked<StringMap<Inode>>

  /// Create it before the rules, so that it notices a file that is replaced in between.
  /// - Parameter listed: `plugin_readable_paths`, with their links.
  init(_ rules: ReadablePaths, listed: [String], system: [String] = ReadablePaths.ofSystem) {
    let systemPaths = StringSet(system + rules.system).filter { $0 != Self.loaderCache }.sorted()
    urgent = listed + systemPaths.filter { Self.resolverFiles.contains($0) }
    all = listed + systemPaths
    granted = (rules.system + rules.listed).compactMap { Inode($0) }
    // Some of these have no rule on purpose, because they contain something of the server.
    var found: StringMap<Inode> = [:]
    for path in systemPaths { found[path] = Inode(path) }
    known = Locked(found)
  }

  /// A path that leads to a file for which the process has no rule. Nil if there is none.
  /// - Parameter isThorough: false to look only at a few paths, which is cheap enough for each request.
  func replacedPath(isThorough: Bool) -> String? {
    (isThorough ? all : urgent).first { path in
      guard let inode = Inode(path), inode != known.withLock({ $0[path] }) else { return false }
      // The rule of a folder covers its new files.
      guard FileLocation(path).lineage.contains(where: { granted.contains($0) }) else { return true }
      known.withLock { $0[path] = inode }
      return false
    }
  }
}
