internal import Glibc

/// How to start another program. It inherits whatever is not set here.
package struct ProgramLaunch {
  /// What one of the program's descriptors refers to.
  package enum Redirection {
    /// With the flags of open(2).
    case file(Int32, path: String, flags: Int32)
    case copy(Int32, of: Int32)
  }

  package struct Failure: Error {
    /// A value of `errno`.
    package let code: Int32
  }

  private let words: [String]
  private let variables: StringMap<String>?
  package var redirections: [Redirection] = []
  /// Signals that this process ignores, and the program must not.
  package var restoredSignals: [Int32] = []
  package var unblocksSignals: Bool = false
  /// A group of its own gets signals together with all programs that it starts, and none from the terminal.
  package var hasOwnGroup: Bool = false

  /// Linux has 64.
  package static let allSignals: [Int32] = Array(1...64)

  /// - Parameter words: the program, which is looked up in `PATH`, and its arguments.
  package init(_ words: [String], variables: StringMap<String>? = nil) {
    self.words = words
    self.variables = variables
  }

  /// - Returns: the ID of the new process.
  package func start() throws(Failure) -> Int32 {
    var actions = makeActions()
    var attributes = makeAttributes()
    let arguments = words.map { strdup($0) } + [nil]
    let lines = (variables ?? [:]).map { Self.line($0.key, $0.value) } + [nil]
    defer {
      posix_spawn_file_actions_destroy(&actions)
      posix_spawnattr_destroy(&attributes)
      for text in arguments + lines { free(text) }
    }
    var id: pid_t = 0
    let code =
      variables == nil
      ? posix_spawnp(&id, words.first ?? "", &actions, &attributes, arguments, environ)
      : posix_spawnp(&id, words.first ?? "", &actions, &attributes, arguments, lines)
    guard code == 0 else { throw Failure(code: code) }
    return id
  }

  private func makeActions() -> posix_spawn_file_actions_t {
    var actions: posix_spawn_file_actions_t = .init()
    posix_spawn_file_actions_init(&actions)
    for redirection in redirections {
      switch redirection {
      case .file(let target, let path, let flags): posix_spawn_file_actions_addopen(&actions, target, path, flags, 0)
      case .copy(let target, let source): posix_spawn_file_actions_adddup2(&actions, source, target)
      }
    }
    return actions
  }

  private func makeAttributes() -> posix_spawnattr_t {
    var attributes: posix_spawnattr_t = .init()
    posix_spawnattr_init(&attributes)
    var signals: sigset_t = .init()
    sigemptyset(&signals)
    posix_spawnattr_setsigmask(&attributes, &signals)
    for number in restoredSignals { sigaddset(&signals, number) }
    posix_spawnattr_setsigdefault(&attributes, &signals)
    var flags = POSIX_SPAWN_SETSIGDEF
    if unblocksSignals { flags |= POSIX_SPAWN_SETSIGMASK }
    if hasOwnGroup { flags |= POSIX_SPAWN_SETPGROUP }
    posix_spawnattr_setflags(&attributes, Int16(flags))
    return attributes
  }

  /// An inherited variable keeps its bytes, also if they are not UTF-8 and `value` has replacement characters for them.
  private static func line(_ name: String, _ value: String) -> UnsafeMutablePointer<CChar>? {
    guard let own = getenv(name), String(cString: own) == value else { return strdup("\(name)=\(value)") }
    var line = Array((name + "=").utf8CString.dropLast())
    line.append(contentsOf: UnsafeBufferPointer(start: own, count: strlen(own) + 1))
    return strdup(line)
  }
}
