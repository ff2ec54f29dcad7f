internal import Primitives
internal import StorageAPI

/// Reads the files of this machine, and ignores the repairs that opening a log makes.
struct UnchangedFiles: FileSystem {
  private final class File: StoredFile {
    let file: any StoredFile

    init(_ file: any StoredFile) { self.file = file }
    func size() throws(StorageFileError) -> Int { try file.size() }
    func read(at offset: Int, count: Int) throws(StorageFileError) -> [UInt8] {
      try file.read(at: offset, count: count)
    }
    func write(_ bytes: [UInt8], at offset: Int) {}
    func sync() {}
  }

  func names(in folder: String) throws(StorageFileError) -> [String] { try LocalFileSystem().names(in: folder) }
  func open(_ path: String, creating: Bool) throws(StorageFileError) -> any StoredFile {
    File(try LocalFileSystem().open(path, creating: false))
  }
  func makeFolder(_ path: String) {}
  func rename(_ path: String, to new: String) {}
  func remove(_ path: String) {}
  func syncFolder(_ path: String) {}
}

extension SegmentLog {
  /// Opens the log in a folder without changing a file.
  convenience init(inspecting folder: String, state: StateExtent) throws(StoreError) {
    try self.init(Settings(folder: folder), files: UnchangedFiles(), random: .system, state: state)
  }
}
