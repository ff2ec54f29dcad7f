import CheckoutFixture
import ChildPrograms
import Cryptography
import Files
import FolderFixture
import Glibc
import Primitives
import Testing
import TimeFixture

@testable import PluginPrograms

/// A plugin directory with the probe, beside a key and a readable folder. All belong to the user of the calling thread.
final class Installation {
  struct Started {
    let program: RunningProgram
    let folder: PrivateFolder
    let lines: Locked<[String]>
    let exits: Locked<[String]>

    func firstLine() throws -> String { try program.firstLine(until: Deadline(after: .hangLimit)) }

    /// What the probe has tried, with `ok` or the name of the error.
    func outcomes() throws -> [String: String] {
      let pairs = try firstLine().split(separator: " ").map { String($0).cut(at: "=") }
      return Dictionary(uniqueKeysWithValues: pairs.map { (String($0.before), String($0.after ?? "")) })
    }
  }

  /// Nil if the machine has none for C23.
  static let compiler: String? = (try? ChildProgram([Checkout.path("Scripts/language"), "cc"]).run(atMost: .hangLimit))
    .map { String(decoding: $0, as: UTF8.self).trimmingWhitespace() + "/cc" }
  static let probe: [UInt8] = compile([])
  static let staticProbe: [UInt8] = compile(["-static"])
  static let landlockVersion: Int32 = (try? LandlockSupport.ofSystem().usedVersion(mayBeMissing: true)) ?? 0

  let root: TemporaryFolder = TemporaryFolder()
  let sha256: [UInt8]
  var settings: PluginSettings
  var landlock: LandlockSupport = landlockVersion > 0 ? .version(landlockVersion) : .missing

  init(program: [UInt8] = probe) throws {
    for name in ["plugins", "listed", "tmp"] { try Folder.create(root[name]) }
    root.write("plugins/probe", program, mode: 0o755)
    root.write("plugins/neighbour", "text")
    root.write("listed/file", "text")
    root.write("key", "secret")
    let digest = IncrementalDigest(.sha256)
    digest.update(program)
    sha256 = digest.finish()
    settings = PluginSettings(folder: root["plugins"])
    settings.temporaryFolder = root["tmp"]
    settings.readablePaths = [root["listed"]]
    settings.protectedPaths = [ProtectedPath(root["key"], name: "the key")]
    settings.allowsMissingLandlock = Self.landlockVersion == 0
  }

  var programs: PluginPrograms { PluginPrograms(settings) { [landlock] in landlock } }

  /// Why the command cannot start. Empty if it can.
  func refusal(_ command: String = "probe") -> String {
    do { try programs.check(command: command, sha256: sha256) } catch { return error.description }
    return ""
  }

  func start(_ arguments: String..., variables: [String] = [], with programs: PluginPrograms? = nil) throws -> Started {
    let programs = programs ?? self.programs
    let folder = try programs.makeFolder()
    let (lines, exits) = (Locked<[String]>([]), Locked<[String]>([]))
    // A child that another test has just forked can still have the new program open for writing.
    var program: RunningProgram?
    _ = try eventually {
      do throws(PluginStartError) {
        program = try programs.start(
          command: "probe", sha256: sha256, arguments: arguments, variables: variables, in: folder,
          log: { line in lines.withLock { $0.append(line) } }, onExit: { how in exits.withLock { $0.append(how) } })
      } catch  where error.description.contains(SystemError.text(ETXTBSY)) {}
      return program != nil
    }
    return Started(program: try #require(program), folder: folder, lines: lines, exits: exits)
  }

  private static func compile(_ options: [String]) -> [UInt8] {
    let folder = TemporaryFolder()
    let source = Checkout.path("Tests/Support/Programs/sandbox_probe.c")
    let command = [compiler ?? "cc", "-std=gnu23", "-pthread", "-o", folder["probe"], source] + options
    _ = try? ChildProgram(command).run(atMost: .hangLimit)
    return withExtendedLifetime(folder) { (try? File.read(folder["probe"], upTo: 1 << 30)) ?? [] }
  }
}

/// Runs the body on a thread without root, whose threads and processes have none either.
func withoutRoot<Value: Sendable>(_ body: @escaping @Sendable () throws -> Value) throws -> Value {
  // Another user may be unable to read the checkout.
  _ = (Installation.probe, Installation.staticProbe)
  let result = Locked<Result<Value, any Error>?>(nil)
  let thread = BackgroundThread {
    if geteuid() == 0 {
      #if arch(x86_64)
        let setresuid = 117
      #else
        let setresuid = 147
      #endif
      // The C library's function would change the user of all threads.
      let call = unsafeBitCast(dlsym(nil, "syscall"), to: (@convention(c) (Int, Int, Int, Int) -> Int).self)
      precondition(call(setresuid, 65534, 65534, 65534) == 0)
    }
    let outcome = Result { try body() }
    result.withLock { $0 = outcome }
  }
  thread?.join()
  return try #require(result.withLock { $0 }).get()
}
