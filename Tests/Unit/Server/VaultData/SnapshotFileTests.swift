import Archive
import Cryptography
import FolderFixture
import Primitives
import Testing

@testable import VaultData

@Suite struct SnapshotFileTests {
  private let folder = TemporaryFolder()

  /// Entries in the order in which they are written.
  static func snapshot(_ entries: [(String, [UInt8])], sums: String? = nil) -> [UInt8] {
    let state = entries.flatMap { path, value -> [UInt8] in
      let message =
        [10, UInt8(path.utf8.count)] + Array(path.utf8) + [18, UInt8(truncatingIfNeeded: value.count)] + value
      return [UInt8(message.count)] + message
    }
    let sums = sums ?? Hex.encode(HashFunction.sha256.digest(of: state)) + "  state.bin\n"
    let tar = [("meta.json", Array("{}".utf8)), ("state.bin", state), ("SHA256SUMS", Array(sums.utf8))]
      .flatMap { name, content in
        Tar.header(name, size: content.count, time: 0) + content + Tar.padding(after: content.count)
      }
    let gzip = GzipWriter()
    return gzip.write(tar + Tar.end) + gzip.finish()
  }

  private func open(_ bytes: [UInt8], _ name: String = "x") throws -> SnapshotFile {
    try SnapshotFile(folder.write(name + ".snap", bytes), copy: folder[name + ".copy"])
  }

  @Test func sortsItsEntries() throws {
    let source = try open(Self.snapshot([("b", [2]), ("a/c", []), ("a/b", [1, 1])]))
    var found: [String] = []
    try source.forEach(below: "") { path, value in found.append("\(path)=\(value)") }
    #expect(found == ["a/b=[1, 1]", "a/c=[]", "b=[2]"])
    #expect(try source.value("b") == [2])
    #expect(try source.value("c") == nil)
  }

  @Test func saysWhatIsWrong() throws {
    let good = Self.snapshot([("a", [1]), ("b", [UInt8](repeating: 7, count: 100))])
    #expect { try open(Array("not a snapshot".utf8)) } throws: { "\($0)".contains("is not a snapshot") }
    #expect { try open(Array(good.dropLast(20))) } throws: { "\($0)".contains("incomplete") }
    #expect { try open(Self.snapshot([("a", [1])], sums: "00  state.bin\n")) } throws: { "\($0)".contains("checksum") }
  }

  @Test func survivesDamage() throws {
    let good = Self.snapshot((0..<20).map { ("path/\($0)", [UInt8](repeating: UInt8($0), count: 50)) })
    let random = RandomSource.seeded(9)
    for index in 0..<200 {
      var bytes = good
      bytes[Int(random.below(UInt64(bytes.count)))] ^= UInt8(1 + random.below(255))
      // Only a change outside of the contents, such as the time in the head of the file, is not damage.
      if let source = try? open(bytes, "d\(index)") {
        #expect(try source.value("path/3") == [UInt8](repeating: 3, count: 50))
      }
    }
  }
}
