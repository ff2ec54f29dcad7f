internal import Archive
internal import Primitives

/// The attachments in the archive of an export, by the ID that items refer to.
struct ArchivedAttachments {
  struct File {
    let name: String
    let entry: ZipArchive.Entry
  }

  private let archive: ZipArchive?
  private var files: StringMap<[File]> = [:]

  /// For exports without an archive.
  init() { archive = nil }

  /// - Parameter identify: separates the ID in the path of a file from its name. Nil if the file is not an attachment.
  init(_ archive: ZipArchive, identify: (String) -> (id: String, name: String)?) {
    self.archive = archive
    for entry in archive.entries where !entry.name.hasSuffix("/") {
      guard let (id, name) = identify(entry.name) else { continue }
      files[id, default: []].append(File(name: name, entry: entry))
    }
  }

  /// The paths of files that no item has taken.
  var unused: [String] { files.values.flatMap { $0.map(\.entry.name) }.sorted() }

  /// Moves the attachments with this ID into the fields. Returns false if there are none.
  /// - Parameter name: replaces the names in the archive.
  mutating func move(
    _ id: String, as name: String? = nil, to fields: inout ItemFields
  ) throws(UnreadableImport) -> Bool {
    guard let archive, let found = files.removeValue(forKey: id) else { return false }
    for file in found {
      let name = name ?? file.name
      guard fields.hasSpace(for: name, file.entry.size) else { continue }
      do throws(ZipArchive.Failure) {
        fields.attach(name, try archive.content(of: file.entry, limit: ItemFields.maximumAttachedBytes))
      } catch { throw UnreadableImport("\(file.entry.name): \(error)") }
    }
    return true
  }
}
