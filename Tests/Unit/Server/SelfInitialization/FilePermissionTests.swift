import FolderFixture
import Glibc
import Primitives
import Testing

@testable import SelfInitialization

@Suite final class FilePermissionTests {
  private let temporary = TemporaryFolder()
  private let folder: String
  private let permission: FilePermission

  init() throws {
    folder = temporary.path
    permission = FilePermission(path: folder + "/initialize")
  }

  @Test func worksOnceAndLeavesNothingBehind() throws {
    #expect(try permission.state() == .spent)
    close(creat(folder + "/initialize", 0o600))
    #expect(try permission.state() == .unused)
    try permission.take(Claim("first"))
    try permission.take(Claim("second"))
    #expect(try permission.state() == .claimed(Claim("first")))
    #expect(permission.renewal.hasPrefix("delete \(folder)/initialize.claim and create"))
    try permission.spend()
    #expect(try permission.state() == .spent)
    #expect(rmdir(folder) == 0)
  }

  @Test func linkDoesNotHideThatItIsInTheDataFolder() {
    let link = folder + "-link"
    #expect(symlink(folder, link) == 0)
    defer { unlink(link) }
    #expect(permission.isInside(link) && permission.isInside("/tmp/"))
    #expect(!permission.isInside(String(folder.dropLast())) && !permission.isInside(folder + "/data"))
  }
}
