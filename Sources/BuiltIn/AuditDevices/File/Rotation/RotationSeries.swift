internal import Glibc
internal import Primitives

/// The files that the server itself has rotated: `audit.log-20261224T053547Z`, with the time of the rotation, and
/// `….gz` after compression. Files of other programs have other names, and the server leaves them alone.
struct RotationSeries {
  struct File {
    let path: String
    let rotated: Timestamp
    let isCompressed: Bool
    /// When the file changed last.
    let changed: Timestamp
    let diskBytes: Int64
  }

  static let compressedSuffix = ".gz"

  let log: String

  /// Oldest first.
  var files: [File] {
    LogFolder(log: log).files.compactMap { file in
      let isCompressed = file.suffix.hasSuffix(Self.compressedSuffix)
      let time = isCompressed ? String(file.suffix.dropLast(Self.compressedSuffix.count)) : file.suffix
      guard let rotated = Self.time(time) else { return nil }
      return File(
        path: file.path, rotated: rotated, isCompressed: isCompressed, changed: file.changed, diskBytes: file.diskBytes)
    }.sorted { ($0.rotated, $0.path) < ($1.rotated, $1.path) }
  }

  /// The name for a file that is rotated now.
  func newPath(at now: Timestamp) -> String {
    var time = Timestamp(seconds: now.seconds)
    while true {
      let path = log + Self.suffix(time)
      if access(path, F_OK) != 0, access(path + Self.compressedSuffix, F_OK) != 0 { return path }
      time = time + .seconds(1)
    }
  }

  static func suffix(_ time: Timestamp) -> String {
    "-"
      + String(decoding: time.rfc3339.utf8.filter { $0 != UInt8(ascii: "-") && $0 != UInt8(ascii: ":") }, as: UTF8.self)
  }

  /// Nil if the text is not the suffix of a rotated file.
  static func time(_ suffix: String) -> Timestamp? {
    let digits = Array(suffix.utf8)
    guard digits.count == 17 else { return nil }
    func part(_ range: Range<Int>) -> String { String(decoding: digits[range], as: UTF8.self) }
    let time = Timestamp(
      rfc3339: "\(part(1..<5))-\(part(5..<7))-\(part(7..<9))T\(part(10..<12)):\(part(12..<14)):\(part(14..<16))Z")
    return time.flatMap { Self.suffix($0) == suffix ? $0 : nil }
  }
}
