internal import CommandFramework
internal import Files
internal import Glibc
internal import Primitives

/// When the server rotates its log file, and how many old files it keeps.
struct LogRotation: Sendable {
  /// Zero for no limit.
  var maxAge = TimeSpan.zero
  /// Zero for no limit.
  var maxBytes: Int64 = 0
  /// 0 keeps all old files, -1 keeps none.
  var maxOldFiles = 0

  func isDue(bytes size: Int64, age: TimeSpan) -> Bool {
    (maxBytes > 0 && size >= maxBytes) || (maxAge > .zero && age >= maxAge)
  }
}

/// The server's log file. Other programs can rotate it and then call `reopen`. The server can also rotate it itself:
/// `coffer.log` becomes `coffer-1700000000000000000.log`, with the time of the rotation in nanoseconds.
final class ServerLogFile: Sendable {
  private struct State {
    var descriptor: Int32
    var bytes: Int64
    var opened: Timestamp
  }

  let path: String
  private let rotation: LogRotation
  private let clock: WallClock
  private let opener: FileOpener
  private let state: Locked<State>

  /// - Parameter path: a file, or a folder. The file in a folder has Vault's name, which log collectors look for.
  init(
    path: String, rotation: LogRotation, clock: WallClock,
    open opener: @escaping FileOpener = { Glibc.open($0, $1, $2) }
  ) throws {
    let isFolder = path.hasSuffix("/") || File.status(path)?.isFolder == true
    let path = isFolder ? path.withoutTrailingSlash + "/vault.log" : path
    self.opener = opener
    self.path = path
    self.rotation = rotation
    self.clock = clock
    guard let opened = Self.open(path, clock, opener) else {
      throw CommandFailure.local("The log file \(path) cannot be opened: \(SystemError.text(errno))")
    }
    state = Locked(opened)
  }

  deinit { state.withLock { _ = close($0.descriptor) } }

  private static func open(_ path: String, _ clock: WallClock, _ opener: FileOpener) -> State? {
    let descriptor = opener(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0o640)
    guard descriptor >= 0 else { return nil }
    var status = stat()
    let bytes = fstat(descriptor, &status) == 0 ? Int64(status.st_size) : 0
    return State(descriptor: descriptor, bytes: bytes, opened: clock.now())
  }

  func write(_ line: [UInt8]) {
    state.withLock { state in
      let now = clock.now()
      if state.bytes > 0, rotation.isDue(bytes: state.bytes, age: now - state.opened) { rotate(&state, now) }
      // A failed write must not stop the server.
      let written = Glibc.write(state.descriptor, line, line.count)
      state.bytes += Int64(max(0, written))
    }
  }

  /// Opens the file again after another program has rotated it. If that fails, the old file stays in use.
  func reopen() {
    guard let opened = Self.open(path, clock, opener) else { return }
    state.withLock { state in
      close(state.descriptor)
      state = opened
    }
  }

  // MARK: Rotation

  private func rotate(_ state: inout State, _ now: Timestamp) {
    let (stem, fileExtension) = Self.splitExtension(path)
    // If the rotation fails, the next attempt is made after another interval.
    state.opened = now
    guard rename(path, "\(stem)-\(now.nanoseconds)\(fileExtension)") == 0, let opened = Self.open(path, clock, opener)
    else {
      return
    }
    close(state.descriptor)
    state = opened
    if rotation.maxOldFiles != 0 { removeOld(stem, fileExtension) }
  }

  private func removeOld(_ stem: String, _ fileExtension: String) {
    let slash = stem.lastIndex(of: "/")
    let folder = slash.map { String(stem[..<stem.utf8.index(after: $0)]) } ?? "./"
    let namePrefix = slash.map { String(stem[stem.utf8.index(after: $0)...]) } ?? stem
    var old: [(time: Int64, name: String)] = []
    for name in (try? Folder.names(in: folder)) ?? [] {
      guard name.hasPrefix(namePrefix + "-"), name.hasSuffix(fileExtension),
        let time = Int64(name.dropFirst(namePrefix.count + 1).dropLast(fileExtension.count))
      else { continue }
      old.append((time, name))
    }
    for file in old.sorted(by: { $0.time > $1.time }).dropFirst(max(0, rotation.maxOldFiles)) {
      unlink(folder + file.name)
    }
  }

  /// Splits the path before its file extension.
  private static func splitExtension(_ path: String) -> (stem: String, fileExtension: String) {
    let name = path.lastIndex(of: "/").map { path.utf8.index(after: $0) } ?? path.startIndex
    guard let dot = path[name...].lastIndex(of: "."), dot > name else { return (path, "") }
    return (String(path[..<dot]), String(path[dot...]))
  }
}
