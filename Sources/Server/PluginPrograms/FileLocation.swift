internal import Files
internal import Glibc
internal import Primitives

/// Where a path leads now. Landlock's rules belong to inodes, so locations are compared by those, too, which sees
/// through bind mounts and hard links.
struct FileLocation {
  struct Inode: Equatable, Sendable {
    private let device: dev_t
    private let number: ino_t

    init?(_ path: String) {
      guard let status = File.status(path) else { return nil }
      device = status.st_dev
      number = status.st_ino
    }
  }

  /// As many links as the kernel follows in one path.
  private static let maxLinks: Int = 40

  /// Absolute, and without links.
  let path: String
  private let inode: Inode?
  /// Of the file and each folder above it.
  let lineage: [Inode]

  /// The file need not exist: its location is where it would be created.
  init(_ path: String) {
    var linksLeft = Self.maxLinks
    let names = Self.resolve(path, linksLeft: &linksLeft)
    self.path = Self.join(names[...])
    inode = Inode(self.path)
    lineage = (0...names.count).compactMap { Inode(Self.join(names.prefix($0))) }
  }

  var exists: Bool { inode != nil }

  /// Whether the other is this file, or lies somewhere in this folder.
  func covers(_ other: FileLocation) -> Bool {
    if let inode, other.lineage.contains(inode) { return true }
    return other.path == path || other.path.hasPrefix(path + "/")
  }

  private static func join(_ names: ArraySlice<String>) -> String { "/" + names.joined(separator: "/") }

  /// Unlike realpath(3), this goes on after a missing name, and follows a link whose target is missing.
  private static func resolve(_ path: String, from start: [String]? = nil, linksLeft: inout Int) -> [String] {
    var names = path.hasPrefix("/") ? [] : start ?? split(File.resolved(".") ?? "/")
    for name in split(path) where name != "." {
      if name == ".." {
        _ = names.popLast()
      } else if linksLeft > 0, let target = linkTarget(join((names + [name])[...])) {
        linksLeft -= 1
        names = resolve(target, from: names, linksLeft: &linksLeft)
      } else {
        names.append(name)
      }
    }
    return names
  }

  private static func split(_ path: String) -> [String] {
    path.utf8.split(separator: UInt8(ascii: "/")).map { String(decoding: $0, as: UTF8.self) }
  }

  static func linkTarget(_ path: String) -> String? {
    var buffer = [CChar](repeating: 0, count: Int(PATH_MAX) + 1)
    return readlink(path, &buffer, Int(PATH_MAX)) > 0 ? String(nullTerminated: buffer) : nil
  }
}
