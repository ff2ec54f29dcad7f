import FolderFixture
import Glibc
import Primitives
import Testing
import VaultRecords

@testable import VaultData

@Suite struct FolderSourceTests {
  private let folder = TemporaryFolder()

  private func write(_ path: String, _ value: [UInt8]) {
    folder.write(path, Array("{\"Value\":\"\(Base64.encode(value))\"}".utf8))
  }

  @Test(arguments: [1, 2, 5, 100]) func readsEntriesInTheOrderOfTheirPaths(namesAtOnce: Int) throws {
    mkdir(folder["core"], 0o700)
    mkdir(folder["core/c"], 0o700)
    write("core/_keyring", [1])
    write("core/c/_d", [2])
    write("core/_c", [3])
    write("core/_c-1", [4])
    folder.write("core/_empty", [])
    folder.write("core/_x.temp", [1])
    let source = try FolderSource(folder.path, namesAtOnce: namesAtOnce)
    var found: [String] = []
    try source.forEach(below: "") { path, value in found.append("\(path)=\(value)") }
    #expect(found == ["core/c=[3]", "core/c-1=[4]", "core/c/d=[2]", "core/keyring=[1]"])
    found = []
    try source.forEach(below: "core/c/") { path, _ in found.append(path) }
    #expect(found == ["core/c/d"])
    // The file of a path that ends with a slash has the name without it.
    #expect(try source.value("core/c/") == [3])
    #expect(try source.value("core/missing/entry") == nil)
  }

  @Test func refusesDamagedFiles() throws {
    mkdir(folder["core"], 0o700)
    write("core/_keyring", [1])
    folder.write("core/_bad", Array("no json".utf8))
    let source = try FolderSource(folder.path)
    #expect(throws: VaultDataError.self) { try source.value("core/bad") }
    #expect(throws: VaultDataError.self) { try FolderSource(folder.path + "/core") }
  }
}
