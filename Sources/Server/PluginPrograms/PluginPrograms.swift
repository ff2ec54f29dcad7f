internal import CSandbox
internal import Glibc
internal import Primitives

/// Starts the programs of plugins, each in a sandbox: Landlock limits its files, and a seccomp filter its system calls.
///
/// Every check is made again at each start, because files and links can change while the server runs. All methods that
/// throw may block their thread.
package final class PluginPrograms: Sendable {
  private static let maxArgumentBytes: Int = 1 << 20

  private let settings: PluginSettings
  private let furtherProtectedPaths: Locked<@Sendable () throws -> [ProtectedPath]> = Locked { [] }
  private let findLandlock: @Sendable () throws(PluginStartError) -> LandlockSupport
  private let landlock: Locked<LandlockSupport?> = Locked(nil)
  private let hasRemovedAbandonedFolders: Locked<Bool> = Locked(false)
  private let endedPrograms: EndedPrograms = EndedPrograms()

  package convenience init(_ settings: PluginSettings) {
    self.init(settings) { () throws(PluginStartError) in try .ofSystem() }
  }

  init(_ settings: PluginSettings, findLandlock: @escaping @Sendable () throws(PluginStartError) -> LandlockSupport) {
    self.settings = settings
    self.findLandlock = findLandlock
  }

  /// Whether the configuration asks for plugins, even if they cannot start.
  package var isConfigured: Bool { settings.folder != nil }

  /// For paths that can change while the server runs. Each check and each start asks for them.
  package func alsoProtect(_ paths: @escaping @Sendable () throws -> [ProtectedPath]) {
    furtherProtectedPaths.withLock { $0 = paths }
  }

  /// Why the server must not begin to use this path. Nil if it may.
  package func conflict(with new: ProtectedPath) -> String? {
    guard let folder = settings.folder else { return nil }
    let location = FileLocation(new.path)
    if new.kind == .written, FileLocation(folder).covers(location) {
      return "\(new.name) must not lie in plugin_directory"
    }
    let isReadable = settings.readablePaths.map(FileLocation.init).contains {
      $0.covers(location) || location.covers($0)
    }
    return isReadable ? "\(new.name) must not overlap plugin_readable_paths" : nil
  }

  /// Throws what would keep this program from starting. Writes and executes nothing.
  package func check(command: String, sha256: [UInt8]) throws(PluginStartError) {
    _ = try prepare().directory.open(command, sha256: sha256)
  }

  /// Throws what would keep every plugin from starting.
  /// - Returns: whether Landlock confines plugins.
  package func checkSettings() throws(PluginStartError) -> Bool {
    let version = try prepare().landlockVersion
    _ = try PrivateFolder.parent(settings.temporaryFolder)
    return version > 0
  }

  package func makeFolder() throws(PluginStartError) -> PrivateFolder {
    let parent = try PrivateFolder.parent(settings.temporaryFolder)
    let isFirst = hasRemovedAbandonedFolders.withLock { hasRemoved in
      defer { hasRemoved = true }
      return !hasRemoved
    }
    if isFirst { PrivateFolder.removeAbandoned(in: parent) }
    return try PrivateFolder.make(in: parent)
  }

  /// - Parameters:
  ///   - arguments: without the program's name.
  ///   - variables: the whole environment, as `NAME=value`.
  ///   - log: gets the lines of standard error, on the program's own thread.
  ///   - onExit: is called once on that thread, unless this method throws.
  package func start(
    command: String, sha256: [UInt8], arguments: [String], variables: [String], in folder: PrivateFolder,
    log: @escaping @Sendable (_ line: String) -> Void, onExit: @escaping @Sendable (_ how: String) -> Void
  ) throws(PluginStartError) -> RunningProgram {
    let words = arguments + variables
    guard words.reduce(0, { $0 + $1.utf8.count + 1 }) <= Self.maxArgumentBytes,
      !words.contains(where: { $0.utf8.contains(0) })
    else { throw PluginStartError("a plugin's arguments and variables must have at most 1 MiB, and no null byte") }
    let (directory, readable, landlockVersion) = try prepare()
    let request = SandboxRequest(
      program: try directory.open(command, sha256: sha256), arguments: arguments, variables: variables, folder: folder,
      readable: readable, landlockVersion: landlockVersion)
    let granted = landlockVersion > 0 ? GrantedFiles(readable, listed: settings.readablePaths) : nil
    return try RunningProgram(
      request, granted: granted, endedPrograms: endedPrograms, log: log, onExit: onExit)
  }

  /// Whether the peer of a Unix socket is a plugin, or cannot be told from one.
  /// - Parameter id: from SO_PEERCRED, or nil if that failed.
  package func mayBePlugin(process id: Int32?) -> Bool {
    guard settings.folder != nil else { return false }
    // gVisor names the process that asks.
    guard let id, id >= 0, id != getpid() else { return true }
    // The peer is outside the server's PID namespace, such as on the host of its container. No plugin can get there.
    if id == 0 { return false }
    // A plugin cannot fork, so it is a child of the server. It is noted as ended before it stops being one.
    return coffer_is_child(id) || endedPrograms.contains(id) || (kill(id, 0) != 0 && errno != EPERM)
  }

  private func prepare() throws(PluginStartError) -> (
    directory: PluginDirectory, readable: ReadablePaths, landlockVersion: Int32
  ) {
    var settings = settings
    if settings.folder != nil {
      do { settings.protectedPaths += try furtherProtectedPaths.withLock { $0 }() } catch {
        throw PluginStartError("cannot find out which files plugins must not read: \(error)")
      }
    }
    let directory = try PluginDirectory(settings)
    let readable = try ReadablePaths(settings)
    return (directory, readable, try landlockSupport().usedVersion(mayBeMissing: settings.allowsMissingLandlock))
  }

  private func landlockSupport() throws(PluginStartError) -> LandlockSupport {
    if let known = landlock.withLock({ $0 }) { return known }
    let support = try findLandlock()
    landlock.withLock { $0 = support }
    return support
  }
}
