internal import CSandbox
internal import Files
internal import Glibc
internal import Primitives

/// All that is needed to fork a confined program.
struct SandboxRequest: Sendable {
  let program: ProgramFile
  let arguments: [String]
  let variables: [String]
  let folder: PrivateFolder
  let readable: ReadablePaths
  let landlockVersion: Int32

  /// The child dies with the calling thread.
  func fork() throws(PluginStartError) -> coffer_sandbox_child {
    let lists = [[program.file.path] + arguments, variables, readable.system, readable.listed].map(CStringList.init)
    defer { withExtendedLifetime((lists, program)) {} }
    var child = coffer_sandbox_child()
    let code = folder.path.withCString { folder in
      var request = coffer_sandbox_request(
        program: program.file.descriptor, arguments: lists[0].start, variables: lists[1].start, folder: folder,
        system_paths: lists[2].start, listed_paths: lists[3].start, landlock_version: landlockVersion)
      return coffer_sandbox_start(&request, &child)
    }
    guard code == 0 else { throw PluginStartError("cannot start a process: \(SystemError.text(code))") }
    return child
  }

  /// Waits until the child has executed the program. Nil if it has.
  func failure(of child: coffer_sandbox_child, until deadline: Deadline) -> PluginStartError? {
    guard deadline.wait(for: POLLIN, on: child.report) else {
      return PluginStartError("\(program.file.path) was not executed in time")
    }
    var failure = coffer_sandbox_failure()
    guard read(child.report, &failure, MemoryLayout.size(ofValue: failure)) != 0 else { return nil }
    let step = withUnsafeBytes(of: failure.step) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
    let hint =
      switch failure.code {
      case ENOENT: "; a dynamically linked program needs its loader and libraries on this machine"
      case ENOEXEC: "; it must be built for this machine's architecture"
      case EACCES: "; the server's user must be able to execute it, on a volume without noexec"
      default: ""
      }
    return PluginStartError(
      "\(program.file.path): cannot \(step): \(SystemError.text(failure.code))"
        + (step.hasPrefix("execute") ? hint : ""))
  }
}

/// Strings as C has them, with a null pointer after the last.
private final class CStringList {
  let start: UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>
  private let count: Int

  init(_ strings: [String]) {
    count = strings.count
    start = .allocate(capacity: count + 1)
    start.initialize(from: strings.map { strdup($0) } + [nil], count: count + 1)
  }

  deinit {
    for index in 0..<count { free(start[index]) }
    start.deallocate()
  }
}
