internal import Primitives

/// Where a later search continues. It names no file, and stays valid when its file is rotated or compressed.
package struct LogCursor: CustomStringConvertible {
  let fingerprint: UInt64
  /// A hash of the file's name, which decides among files with the same first line.
  let name: UInt64
  /// The search goes on with the lines before it; nil for the end of the file.
  let offset: Int?

  init(fingerprint: UInt64, name: UInt64, offset: Int?) {
    self.fingerprint = fingerprint
    self.name = name
    self.offset = offset
  }

  package init?(_ text: String) {
    let parts = text.split(separator: "-").map { String($0) }
    guard parts.count == 3, let fingerprint = UInt64(parts[0], radix: 16), let name = UInt64(parts[1], radix: 16),
      parts[2] == "end" || Int(parts[2]) != nil
    else { return nil }
    self.init(fingerprint: fingerprint, name: name, offset: Int(parts[2]))
  }

  package var description: String {
    "\(String(fingerprint, radix: 16))-\(String(name, radix: 16))-\(offset.map { String($0) } ?? "end")"
  }

  /// FNV-1a, because Swift's own hashes differ after a restart.
  static func hash(_ bytes: some Sequence<UInt8>) -> UInt64 {
    bytes.reduce(0xCBF2_9CE4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
  }
}
