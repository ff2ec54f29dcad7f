import FolderFixture
import Glibc
import JSONText
import Primitives
import SnapshotStorageAPI
import Testing

@testable import LocalSnapshotStorage

private struct Broken: Error {}

/// Runs with a folder that does not exist yet, inside a temporary one.
private func withFolder(_ body: (String) throws -> Void) throws {
  let parent = TemporaryFolder()
  try withExtendedLifetime(parent) { try body(parent["new"]) }
}

@Suite struct LocalSnapshotsTests {
  @Test func storesListsReadsAndDeletes() throws {
    try withFolder { folder in
      let storage = LocalSnapshots(folder: folder + "/")
      try storage.store("a-1.snap") { send in
        try send([1, 2])
        try send([3])
      }
      var content: [UInt8] = []
      try storage.read("a-1.snap") { content += $0 }
      #expect(content == [1, 2, 3])
      #expect(try storage.names(beginningWith: "a-") == ["a-1.snap"])
      #expect(try storage.names(beginningWith: "b").isEmpty)
      #expect(storage.url(of: "a-1.snap") == "file://\(folder)/a-1.snap")
      var status = stat()
      #expect(stat(folder + "/a-1.snap", &status) == 0 && status.st_mode & 0o777 == 0o600)
      try storage.delete("a-1.snap")
      try storage.delete("a-1.snap")
      #expect(throws: SnapshotStorageError.self) { try storage.read("a-1.snap") { _ in } }
    }
  }

  @Test func incompleteFilesDisappear() throws {
    try withFolder { folder in
      let storage = LocalSnapshots(folder: folder)
      #expect(throws: Broken.self) {
        try storage.store("a") { send in
          try send([1])
          throw Broken()
        }
      }
      let names = try storage.names(beginningWith: "a")
      #expect(names.isEmpty)
    }
  }

  @Test func needsAnAbsoluteFolder() {
    for settings in [[:], ["path_prefix": "relative"]] as [JSONObject] {
      #expect(throws: SnapshotStorageError.self) { try LocalSnapshots.type.make(settings) }
    }
  }
}
