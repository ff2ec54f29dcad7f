internal import CSandbox
internal import Glibc
internal import Primitives

/// Starts the programs of plugins, each in a sandbox: Landlock limits its files, and a seccomp filter its system calls.
///
/// Every check is made again at each start, because files and links can change while the server runs. All methods that
/// throw may block their thread.
package final class PluginPrograms: Sendable {
  private static let maxArgumentBytes: Int = 1 << 20

  private let settings: Locked<PluginSettings>
  private let findLandlock: @Sendable () throws(PluginStartError) -> LandlockSupport
  private let landlock: Locked<LandlockSupport?> = Locked(nil)
  private let hasRemovedAbandonedFolders: Locked<Bool> = Locked(false)
  private let endedPrograms: EndedPrograms = EndedPrograms()

  package convenience init(_ settings: PluginSettings) {
    self.init(settings) { () throws(PluginStartError) in try .ofSystem() }
  }

  init(_ settings: PluginSettings, findLandlock: @escaping @Sendable () throws(PluginStartError) -> LandlockSupport) {
    self.settings = Locked(settings)
    self.findLandlock = findLandlock
  }

  /// Whether `plugin_directory` is set.
  package var isEnabled: Bool { settings.withLock { $0.folder != nil } }

  /// Throws what would keep this program from starting. Writes and executes nothing.
  package func check(command: String, sha256: [UInt8]) throws(PluginStartError) {
    _ = try prepare().directory.open(command, sha256: sha256)
  }

  /// Throws what would keep every plugin from starting.
  /// - Returns: whether Landlock confines plugins.
  package func checkSettings() throws(PluginStartError) -> Bool {
    let version = try prepare().landlockVersion
    _ = try PrivateFolder.parent(settings.withLock { $0.temporaryFolder })
    return version > 0
  }

  package func makeFolder() throws(PluginStartError) -> PrivateFolder {
    let parent = try PrivateFolder.parent(settings.withLock { $0.temporaryFolder })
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
    return try RunningProgram(request, endedPrograms: endedPrograms, log: log, onExit: onExit)
  }

  /// Whether the peer of a Unix socket is a plugin, or cannot be told from one.
  /// - Parameter id: from SO_PEERCRED, or nil if that failed.
  package func mayBePlugin(process id: Int32?) -> Bool {
    guard isEnabled else { return false }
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
    let settings = settings.withLock { $0 }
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
