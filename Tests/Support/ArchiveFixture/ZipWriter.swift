import Archive
import Primitives

/// Writes zip archives, also wrong ones.
package enum ZipWriter {
  package struct File {
    let name: String
    let content: [UInt8]
    /// What the archive claims.
    var size: Int

    package init(_ name: String, _ content: some Sequence<UInt8>, size: Int? = nil) {
      self.name = name
      self.content = Array(content)
      self.size = size ?? self.content.count
    }
  }

  package static func archive(_ files: [File], isPacked: Bool = true, flags: Int = 0) -> [UInt8] {
    var out: [UInt8] = []
    var list: [UInt8] = []
    for file in files {
      // The zlib format is the same compressed data between a header of 2 bytes and a checksum of 4.
      let data = isPacked ? Array(Zlib.compressed(file.content).dropFirst(2).dropLast(4)) : file.content
      let common = numbers(
        (20, 2), (flags, 2), (isPacked ? 8 : 0, 2), (0, 4), (Int(Zlib.crc32(file.content)), 4), (data.count, 4),
        (file.size, 4), (file.name.utf8.count, 2), (0, 2))
      list += [0x50, 0x4B, 1, 2]
      list += numbers((20, 2))
      list += common
      list += numbers((0, 10), (out.count, 4))
      list += file.name.utf8
      out += [0x50, 0x4B, 3, 4]
      out += common
      out += file.name.utf8
      out += data
    }
    let end: [UInt8] = [0x50, 0x4B, 5, 6]
    return out + list + end
      + numbers((0, 4), (files.count, 2), (files.count, 2), (list.count, 4), (out.count, 4), (0, 2))
  }

  private static func numbers(_ fields: (value: Int, bytes: Int)...) -> [UInt8] {
    fields.flatMap { field in
      (0..<field.bytes).map { $0 < 8 ? UInt8(truncatingIfNeeded: field.value >> (8 * $0)) : 0 }
    }
  }
}
