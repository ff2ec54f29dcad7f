import Archive
import ArchiveFixture
import JSONText
import Primitives
import Testing

@testable import MigrationCommands

/// Damaged files result in an error or in other values, but never in a crash.
@Suite struct ImportMutationTests {
  private static let random = RandomSource.seeded(5)

  private static func damaged(_ text: String) -> [UInt8] {
    var bytes = Array(text.utf8)
    for _ in 0...random.below(3) {
      let at = Int(random.below(UInt64(bytes.count + 1)))
      switch random.below(5) {
      case 0 where at < bytes.count: bytes[at] = UInt8(random.below(256))
      case 1 where random.below(4) == 0: bytes.removeSubrange(at...)
      case 2:
        bytes.insert(
          contentsOf: [",", "\"", "\n", "{}", "[]", "null", "-1e99", "\u{0}"][Int(random.below(8))].utf8, at: at)
      case 3: bytes.insert(contentsOf: bytes[..<at].suffix(20), at: at)
      default: if at < bytes.count { bytes.remove(at: at) }
      }
    }
    return bytes
  }

  @Test func bitwarden() {
    var read = 0
    for _ in 0..<3000 {
      guard let file = try? JSONParser.parse(Self.damaged(BitwardenExportTests.personal)).objectValue else { continue }
      if (try? BitwardenExport.read(file)) != nil { read += 1 }
    }
    #expect(read > 100)
  }

  @Test func onePassword() {
    var read = 0
    for _ in 0..<3000 {
      let data = Self.damaged(OnePasswordExportTests.data)
      let files = [ZipWriter.File("export.data", data), ZipWriter.File("files/doc1__x", [1])]
      guard let archive = try? ZipArchive(ZipWriter.archive(files)) else { continue }
      if (try? OnePasswordExport.read(archive)) != nil { read += 1 }
    }
    #expect(read > 100)
  }

  @Test func tables() {
    let text = "folder,name,fields,login_uri,login_password\r\na,b,\"c: d\r\ne\",\"https://a,https://b\",p\r\n"
    var read = 0
    for _ in 0..<20_000 {
      if (try? PasswordTable.read(String(decoding: Self.damaged(text), as: UTF8.self))) != nil { read += 1 }
    }
    #expect(read > 1000)
  }

  /// Equal names must not take time for each pair of them.
  @Test func manyEqualNames() throws {
    let row = "x,p\n"
    let export = try PasswordTable.read("name,password\n" + String(repeating: row, count: 50_000))
    #expect(Set(ItemPaths.paths(of: export.items).map { ByteKey($0) }).count == 50_000)
  }
}
