internal import Cryptography
internal import Kernel
internal import Primitives

/// The name of a scheduled snapshot, such as `coffer-snapshot-20270115T030000Z3f2a9c1e.snap`. Names sort by time.
package struct SnapshotName: Sendable {
  package static let ending: String = ".snap"
  /// The subfolder with the snapshots that follow changes.
  static let recentFolder: String = "recent/"
  private static let tagLength: Int = 8
  private static let timeLength: Int = 16

  let prefix: String
  let time: Timestamp
  /// The tag of the cluster that wrote the snapshot: eight hex digits. Nil if the name has none.
  package let cluster: String?

  init(prefix: String, time: Timestamp, cluster: String?) {
    self.prefix = prefix
    self.time = Timestamp(seconds: time.seconds)
    self.cluster = cluster
  }

  package init?(_ text: String) {
    guard text.hasSuffix(Self.ending) else { return nil }
    var rest: ArraySlice<UInt8> = Array(text.utf8).dropLast(Self.ending.utf8.count)
    let end = String(decoding: rest.suffix(Self.tagLength), as: UTF8.self)
    let tag = Self.isTag(end) ? end : nil
    if tag != nil { rest = rest.dropLast(Self.tagLength) }
    let digits: [UInt8] = Array(rest.suffix(Self.timeLength))
    guard rest.count > Self.timeLength else { return nil }
    func part(_ range: Range<Int>) -> String { String(decoding: digits[range], as: UTF8.self) }
    let spelled = "\(part(0..<4))-\(part(4..<6))-\(part(6..<11)):\(part(11..<13)):\(part(13..<16))"
    guard let time = Timestamp(rfc3339: spelled) else { return nil }
    self.init(prefix: String(decoding: rest.dropLast(Self.timeLength + 1), as: UTF8.self), time: time, cluster: tag)
    guard self.text == text else { return nil }
  }

  var text: String {
    let digits: [UInt8] = time.rfc3339.utf8.filter { $0 != UInt8(ascii: "-") && $0 != UInt8(ascii: ":") }
    return "\(prefix)-\(String(decoding: digits, as: UTF8.self))\(cluster ?? "")\(Self.ending)"
  }

  /// Returns a cluster's tag for snapshot names: the first eight hex digits of its ID. A migrated ID can be any text,
  /// so an ID that begins otherwise is hashed.
  package static func tag(ofCluster id: String) -> String {
    let start = String(decoding: id.utf8.prefix(tagLength), as: UTF8.self)
    return isTag(start) ? start : Hex.encode(HashFunction.sha256.digest(of: id.utf8).prefix(tagLength / 2))
  }

  private static func isTag(_ text: String) -> Bool {
    text.utf8.count == tagLength && text.utf8.allSatisfy { "0123456789abcdef".utf8.contains($0) }
  }
}

extension VerifiedSnapshot {
  /// Nil if the metadata names no cluster.
  package var clusterTag: String? { clusterID.map(SnapshotName.tag) }
}
