import FolderFixture
import Glibc
import Primitives
import Testing

@testable import Agent

@Suite struct TemplateWriterTests {
  private let folder = TemporaryFolder()

  private func append(_ texts: String...) throws {
    let template = TemplateConfiguration(text: TemplateText(source: .contents("")), destination: folder["main"])
    let writes = texts.map {
      FileWrite(path: folder["log"], user: "", group: "", mode: 0o644, appends: true, content: Array($0.utf8))
    }
    try TemplateWriter(template: template, random: .system).write(writes)
  }

  private func write(_ name: String, _ text: String) throws {
    let template = TemplateConfiguration(text: TemplateText(source: .contents("")), destination: folder["main"])
    let write = FileWrite(
      path: folder[name], user: "", group: "", mode: 0o600, appends: false, content: Array(text.utf8))
    try TemplateWriter(template: template, random: .system).write([write])
  }

  @Test func writingToALinkChangesItsTarget() throws {
    folder.write("real", "old")
    symlink("real", folder["link"])
    try write("link", "new")
    #expect(folder.read("real") == "new")
  }

  @Test(
    .enabled(if: geteuid() == 0, "changing the owner of a file needs root"),
    arguments: [(0o755, 1234), (0o1777, 0)] as [(mode_t, uid_t)])
  func theOwnerStaysUnlessAnybodyCouldHaveMadeTheFile(folderMode: mode_t, owner: uid_t) throws {
    chmod(folder.path, folderMode)
    folder.write("key", "old")
    chown(folder["key"], 1234, 1234)
    try write("key", "new")
    let status = try #require(try FilePlace(folder["key"], followsLink: false).status)
    #expect(status.st_uid == owner && folder.mode("key") == 0o600 && folder.read("key") == "new")
  }

  @Test func aFileWithASecondNameIsNotOverwritten() throws {
    folder.write("a", "longer text")
    let (file, place) = (AtomicFile(folder["a"], mode: 0o600), try FilePlace(folder["a"], followsLink: true))
    try file.overwrite([65], at: place)
    #expect(folder.read("a") == "A" && folder.mode("a") == 0o600)
    link(folder["a"], folder["b"])
    #expect(throws: LocalFileError.self) { try file.overwrite([66], at: place) }
    #expect(folder.read("b") == "A")
  }

  @Test func renderingAgainAppendsNothingNew() throws {
    folder.write("log", "start\n")
    for _ in 0..<3 { try append("a\n", "b\n") }
    #expect(folder.read("log") == "start\na\nb\n")
    try append("c\n")
    #expect(folder.read("log") == "start\na\nb\nc\n")
  }

  @Test func anOwnLinkIsFollowedAndPublishesNothing() throws {
    folder.write("private", "secret\n")
    chmod(folder["private"], 0o600)
    symlink("private", folder["log"])
    try append("a\n")
    #expect(folder.read("private") == "secret\na\n")
    #expect(folder.mode("log") == 0o600)
  }

  @Test func aHardLinkPublishesNothing() throws {
    folder.write("private", "secret\n")
    chmod(folder["private"], 0o600)
    link(folder["private"], folder["log"])
    try append("a\n")
    #expect(folder.mode("log") == 0o600)
  }

  /// Only root can give a link away.
  @Test(.enabled(if: geteuid() == 0, "changing the owner of a file needs root")) func linksOfOthersAreNotFollowed()
    throws
  {
    folder.write("private", "secret")
    chmod(folder["private"], 0o666)
    for (name, target) in [("log", "private"), ("main", "private"), ("folder", ".")] {
      symlink(target, folder[name])
      lchown(folder[name], 1234, 1234)
    }
    #expect(throws: LocalFileError.self) { try append("a") }
    #expect(throws: LocalFileError.self) { try AgentFile.read(folder["log"]) }
    #expect(throws: LocalFileError.self) { try AgentFile.remove(folder["log"], followsLinks: true) }
    #expect(AgentOutput.open(folder["log"], O_WRONLY | O_TRUNC, 0o644) < 0)
    #expect(throws: LocalFileError.self) { try AtomicFile(folder["folder/private"]).write([1], random: .system) }
    try AtomicFile(folder["main"]).write([65], random: .system)
    #expect(folder.read("main") == "A" && folder.mode("main") == 0o644)
    #expect(folder.read("private") == "secret")
  }

  @Test func appendingShowsNoRenamedFile() throws {
    folder.write("log", "token")
    chmod(folder["log"], 0o600)
    try append("a")
    #expect(folder.read("log") == "tokena" && folder.mode("log") == 0o600)
  }

  @Test func aReplacedFilePassesOnNoSetuidBit() throws {
    folder.write("main", "old")
    chmod(folder["main"], 0o6755)
    try AtomicFile(folder["main"]).write([65], random: .system)
    #expect(folder.mode("main") == 0o755)
  }

  @Test func outputCanGoToAPipe() throws {
    var ends: [Int32] = [0, 0]
    try #require(pipe(&ends) == 0)
    let descriptor = AgentOutput.open("/dev/fd/\(ends[1])", O_WRONLY | O_APPEND | O_CREAT, 0o640)
    #expect(descriptor >= 0)
    for end in ends + [descriptor] { close(end) }
  }

  @Test func queriesDifferByTheirParts() {
    let joined = SecretQuery(.write, "a", arguments: ["b": "1\0c=2"])
    #expect(joined != SecretQuery(.write, "a", arguments: ["b": "1", "c": "2"]))
  }
}
