import FolderFixture
import Glibc
import Primitives
import Testing

@testable import Agent

@Suite struct AtomicFileTests {
  private let folder = TemporaryFolder()

  /// The programs that read the file must still be able to.
  @Test func anExistingFileKeepsItsModeAndOwner() throws {
    folder.write("database", "old")
    chmod(folder["database"], 0o600)
    // Only root can do this.
    chown(folder["database"], 1234, 1234)
    var before = stat()
    #expect(stat(folder["database"], &before) == 0)
    try AtomicFile(folder["database"]).write(Array("new".utf8), random: .seeded(1))
    var after = stat()
    #expect(stat(folder["database"], &after) == 0)
    #expect(folder.read("database") == "new")
    #expect(after.st_mode & 0o7777 == 0o600)
    #expect(after.st_uid == before.st_uid)
    #expect(after.st_gid == before.st_gid)
  }
}
