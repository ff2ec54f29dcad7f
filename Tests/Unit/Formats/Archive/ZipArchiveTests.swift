import ArchiveFixture
import Primitives
import SampleFixture
import Testing

@testable import Archive

@Suite struct ZipArchiveTests {
  private let long = [UInt8](repeating: 7, count: 1 << 20)

  @Test(arguments: [true, false])
  func returnsTheContents(isPacked: Bool) throws {
    let files = [ZipWriter.File("a.json", "{}".utf8), ZipWriter.File("b/é", long), ZipWriter.File("empty", [])]
    let archive = try ZipArchive(ZipWriter.archive(files, isPacked: isPacked))
    #expect(archive.entries.map(\.name) == ["a.json", "b/é", "empty"])
    #expect(archive.entries.map(\.size) == [2, 1 << 20, 0])
    #expect(try archive.content(of: archive.entries[0], limit: 2) == Array("{}".utf8))
    #expect(try archive.content(of: archive.entries[1], limit: 1 << 20) == long)
    #expect(try archive.content(of: archive.entries[2], limit: 0) == [])
  }

  @Test func refusesMoreThanTheLimit() throws {
    // A claimed size that is too small must not let more through.
    for size in [1 << 20, 100] {
      let archive = try ZipArchive(ZipWriter.archive([ZipWriter.File("bomb", long, size: size)]))
      #expect(throws: size == 100 ? ZipArchive.Failure.damaged : .tooLarge) {
        try archive.content(of: archive.entries[0], limit: 1000)
      }
    }
  }

  @Test func refusesEncryptedFiles() throws {
    let archive = try ZipArchive(ZipWriter.archive([ZipWriter.File("a", [1])], flags: 1))
    #expect(throws: ZipArchive.Failure.encrypted) { try archive.content(of: archive.entries[0], limit: 1) }
  }

  @Test func truncatedArchivesAreDamaged() {
    let bytes = ZipWriter.archive([ZipWriter.File("a", "text".utf8), ZipWriter.File("b", "more".utf8)])
    for count in 0..<bytes.count {
      #expect(throws: ZipArchive.Failure.damaged) { try ZipArchive(Array(bytes[..<count])) }
    }
  }

  /// Damaged archives result in an error or in the right content, but never in a crash.
  @Test func survivesAnyChange() throws {
    let random = RandomSource.seeded(3)
    let content = Array("some text, some text".utf8)
    let good = ZipWriter.archive([ZipWriter.File("a", content), ZipWriter.File("b", content)])
    for _ in sampled(0..<20_000) {
      var bytes = good
      for _ in 0...random.below(3) {
        bytes[Int(random.below(UInt64(bytes.count)))] = random.below(2) == 0 ? 255 : UInt8(random.below(256))
      }
      guard let archive = try? ZipArchive(bytes) else { continue }
      for entry in archive.entries {
        if let found = try? archive.content(of: entry, limit: 1000) { #expect(found == content || found.isEmpty) }
      }
    }
  }
}
