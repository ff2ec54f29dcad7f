import FolderFixture
import Primitives
import Testing
import VaultRecords

@testable import VaultData

/// Databases with pages of 1,024 bytes.
private struct Bolt {
  static let pageBytes = 1024

  static func number(_ value: some FixedWidthInteger) -> [UInt8] {
    withUnsafeBytes(of: value.littleEndian) { Array($0) }
  }

  /// Joins parts. The compiler needs minutes for long sums of arrays.
  static func joined(_ parts: [UInt8]...) -> [UInt8] { parts.flatMap { $0 } }

  static func page(_ id: Int, flags: UInt16, count: Int, _ body: [UInt8]) -> [UInt8] {
    let bytes = joined(number(UInt64(id)), number(flags), number(UInt16(count)), number(UInt32(0)), body)
    return bytes + [UInt8](repeating: 0, count: pageBytes - bytes.count)
  }

  static func meta(_ id: Int, root: Int, transaction: UInt64) -> [UInt8] {
    let body = joined(
      number(UInt32(0xED0C_DAED)), number(UInt32(2)), number(UInt32(pageBytes)), number(UInt32(0)),
      number(UInt64(root)), number(UInt64(0)), number(UInt64(2)), number(UInt64(9)), number(transaction))
    let sum = body.reduce(0xcbf2_9ce4_8422_2325 as UInt64) { ($0 ^ UInt64($1)) &* 0x100_0000_01b3 }
    return page(id, flags: 4, count: 0, body + number(sum))
  }

  /// Elements of a leaf page: the heads, then all keys and values.
  static func leaf(_ entries: [(flags: UInt32, key: String, value: [UInt8])]) -> [UInt8] {
    var (heads, contents): ([UInt8], [UInt8]) = ([], [])
    for (index, entry) in entries.enumerated() {
      heads += number(entry.flags) + number(UInt32((entries.count - index) * 16 + contents.count))
      heads += number(UInt32(entry.key.utf8.count)) + number(UInt32(entry.value.count))
      contents += Array(entry.key.utf8) + entry.value
    }
    return heads + contents
  }

  static func branch(_ pages: [Int]) -> [UInt8] {
    pages.flatMap { joined(number(UInt32(0)), number(UInt32(0)), number(UInt64($0))) }
  }

  /// Two leaf pages below a branch page, and an old meta page that refers to nothing.
  static let file = joined(
    meta(0, root: 2, transaction: 8), meta(1, root: 7, transaction: 7),
    page(2, flags: 2, count: 1, leaf([(1, "data", joined(number(UInt64(3)), number(UInt64(0))))])),
    page(3, flags: 1, count: 2, branch([4, 5])),
    page(4, flags: 2, count: 2, leaf([(0, "a/b", [1]), (0, "a/c", [2, 2])])),
    page(5, flags: 2, count: 1, leaf([(0, "b", [3])])))
}

@Suite struct BoltFileTests {
  private let folder = TemporaryFolder()

  private func entries(_ source: BoltFile, below prefix: String = "") throws -> [String] {
    var found: [String] = []
    try source.forEach(below: prefix) { path, value in found.append("\(path)=\(value)") }
    return found
  }

  @Test func readsAllPages() throws {
    let path = folder.write("vault.db", Bolt.file)
    #expect(BoltFile.isBolt(path))
    let source = try BoltFile(path)
    #expect(source.count == 3)
    #expect(try entries(source) == ["a/b=[1]", "a/c=[2, 2]", "b=[3]"])
    #expect(try entries(source, below: "a/") == ["a/b=[1]", "a/c=[2, 2]"])
    #expect(try source.value("a/c") == [2, 2])
    #expect(try source.value("a") == nil)
  }

  @Test func refusesOtherFiles() {
    #expect(!BoltFile.isBolt(folder.write("text", Array("no database".utf8))))
    #expect(throws: VaultDataError.self) { try BoltFile(folder.write("zeros", [UInt8](repeating: 0, count: 9000))) }
  }

  @Test func survivesDamage() {
    let random = RandomSource.seeded(7)
    for index in 0..<300 {
      var bytes = Bolt.file
      for _ in 0...random.below(4) {
        // Behind the meta pages, whose checksums would refuse the change.
        bytes[2 * Bolt.pageBytes + Int(random.below(200)) + Int(random.below(4)) * Bolt.pageBytes] = random.bytes(1)[0]
      }
      if let source = try? BoltFile(folder.write("damaged\(index)", bytes)) { _ = try? entries(source) }
    }
  }
}
