internal import CommandFramework
internal import Glibc
internal import MemoryFiles
internal import Primitives
internal import SecretMemory

/// A running `kubectl port-forward`. It ends with the last reference, or with this process, however that ends.
final class KubectlPortForward {
  /// kubectl gets a process group of its own, so Ctrl-C in the user's shell does not end it. A second process of this
  /// group waits until descriptor 3 is closed, and then ends the group.
  private static let script = """
    (read -r _ <&3; kill 0) &
    exec kubectl "$@" 3<&-
    """
  private static let readyPrefix = "Forwarding from 127.0.0.1:"
  private static let notFoundStatus: Int32 = 127
  private static let startLimit = TimeSpan.seconds(30)

  /// On 127.0.0.1.
  private(set) var port: UInt16 = 0
  private let output: MemoryFile
  private let lifeline: Int32
  private var child: pid_t = 0
  /// Of waitpid(2).
  private var status: Int32 = 0

  /// Returns when kubectl listens.
  init(arguments: [String]) throws(FileError) {
    var pair: [Int32] = [-1, -1]
    guard let output = MemoryFile(SecretBytes(copying: [])),
      socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &pair) == 0
    else { throw FileError("cannot start kubectl: error \(errno)") }
    self.output = output
    lifeline = pair[0]
    defer { close(pair[1]) }
    try start(arguments, lifeline: pair[1])
    let end = Deadline(after: Self.startLimit)
    while port == 0 {
      guard isRunning else {
        if status >> 8 == Self.notFoundStatus { throw FileError("kubectl is not on PATH", isNotFound: true) }
        throw FileError("kubectl port-forward: \(printed.trimmingWhitespace())")
      }
      guard !end.hasPassed else {
        throw FileError("kubectl port-forward did not start within \(Self.startLimit.goDescription)")
      }
      poll(nil, 0, 10)
      let line = printed.split(separator: "\n").first { $0.hasPrefix(Self.readyPrefix) }
      port = line.flatMap { UInt16($0.dropFirst(Self.readyPrefix.count).prefix { $0 != " " }) } ?? 0
    }
  }

  deinit {
    close(lifeline)
    guard child > 0 else { return }
    kill(-child, SIGKILL)
    while waitpid(child, nil, 0) < 0 && errno == EINTR {}
  }

  /// kubectl ends when it notices that its pod is gone.
  var isRunning: Bool {
    if child > 0, waitpid(child, &status, WNOHANG) != 0 { child = 0 }
    return child > 0
  }

  private var printed: String {
    String(decoding: (try? FileAccess.system.read(output.path).get()) ?? [], as: UTF8.self)
  }

  private func start(_ arguments: [String], lifeline: Int32) throws(FileError) {
    var launch = ProgramLaunch(["/bin/sh", "-c", Self.script, "sh"] + arguments)
    launch.redirections = [
      .file(0, path: "/dev/null", flags: O_RDONLY),
      .file(1, path: output.path, flags: O_WRONLY | O_APPEND),
      .file(2, path: output.path, flags: O_WRONLY | O_APPEND),
      .copy(3, of: lifeline),
    ]
    launch.hasOwnGroup = true
    do throws(ProgramLaunch.Failure) { child = try launch.start() } catch {
      throw FileError("cannot start kubectl: error \(error.code)")
    }
  }
}
