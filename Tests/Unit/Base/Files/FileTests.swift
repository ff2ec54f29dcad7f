import Files
import Glibc
import Primitives
import SecretMemory
import Testing

@Suite final class FileTests {
  let folder = "/tmp/coffer-files-" + Hex.encode(RandomSource.system.bytes(8))
  var path: String { folder + "/a" }

  init() throws { try Folder.create(folder) }
  deinit { Folder.removeTree(folder) }

  @Test(arguments: [0, 1, 70_000, 200_000]) func readsStopAtTheLimit(_ limit: Int) throws {
    let bytes = (0..<100_000).map { UInt8($0 % 251) }
    try File.write(bytes, to: path)
    #expect(try File.read(path, upTo: limit) == Array(bytes.prefix(limit)))
    #expect(try OpenFile.reading(path).readSecret(upTo: limit) == SecretBytes(copying: bytes.prefix(limit)))
  }

  @Test func replacingLeavesOnePrivateFile() throws {
    for text in ["first", "new"] { try File.replace(path, with: Array(text.utf8)) }
    #expect(File.text(path, upTo: 9) == "new")
    #expect(try Folder.names(in: folder) == ["a"])
    #expect(File.status(path)?.st_mode == S_IFREG | 0o600)
  }

  @Test func failuresNameStepAndReason() {
    #expect(throws: FileFailure(.open, path, code: ENOENT)) { try File.read(self.path, upTo: 1) }
    #expect(throws: FileFailure(.read, folder, code: EISDIR)) { try File.read(self.folder, upTo: 1) }
  }

  @Test func pipeWithoutWriterIsEmpty() throws {
    mkfifo(path, 0o600)
    #expect(try File.read(path, upTo: 1).isEmpty)
  }

  @Test func removingALinkKeepsItsTarget() throws {
    try File.write([], to: path)
    symlink(folder, folder + "/link")
    Folder.removeTree(folder + "/link")
    #expect(try Folder.names(in: folder) == ["a"])
  }

  @Test func programsGetTheirVariablesAndRedirections() throws {
    try File.write([], to: path)
    var launch = ProgramLaunch(["sh", "-c", "echo $A; echo b >&2"], variables: ["A": "a"])
    launch.redirections = [.file(1, path: path, flags: O_WRONLY), .copy(2, of: 1)]
    launch.restoredSignals = ProgramLaunch.allSignals
    waitpid(try launch.start(), nil, 0)
    #expect(File.text(path, upTo: 9) == "a\nb\n")
    #expect(throws: ProgramLaunch.Failure.self) { try ProgramLaunch([self.folder + "/none"]).start() }
  }
}
