internal import Archive
internal import Cryptography
internal import Primitives

/// Verifies a snapshot while it is downloaded: that the archive is whole, and that its files have their checksums. A
/// proxy can end a cut response as if it were complete. Snapshots of Coffer and of Vault have the same files.
struct SnapshotVerifier {
  enum Fault: String {
    case damaged = "the response is not a snapshot, or is damaged; check the proxies before the server"
    case incomplete = "incomplete snapshot: the download ended early"
  }

  private static let sumsName: String = "SHA256SUMS"
  private static let summedNames: [String] = ["meta.json", "state.bin"]
  private static let maxSumsBytes: Int = 4096

  private let gzip: GzipReader = GzipReader()
  private var tar: TarReader = TarReader()
  private var isDamaged: Bool = false
  private var currentName: String = ""
  private var digests: StringMap<IncrementalDigest> = [:]
  private var sums: [UInt8] = []
  /// The last file of the archive, which the server writes only if it has read all data.
  private var hasSealedSums: Bool = false

  /// Takes the next bytes. Returns false if they cannot belong to a snapshot.
  mutating func add(_ bytes: ArraySlice<UInt8>) -> Bool {
    let gzip = gzip
    var tar = tar
    var isArchive = true
    let isGzip = try? gzip.read(bytes) { content in
      isArchive = try isArchive && tar.read(content[...]) { take($0) }
    }
    self.tar = tar
    if isGzip != true || !isArchive { isDamaged = true }
    return !isDamaged
  }

  /// Returns what is wrong with the snapshot after its last bytes, or nil if it is good.
  func finish() -> Fault? {
    if isDamaged { return .damaged }
    guard gzip.isComplete, tar.isComplete, hasSealedSums else { return .incomplete }
    let lines = String(decoding: sums, as: UTF8.self).split(separator: "\n").map { $0.split(separator: " ") }
    let isMatching = Self.summedNames.allSatisfy { name in
      digests[name].map { lines.contains([Hex.encode($0.finish())[...], name[...]]) } ?? false
    }
    return isMatching ? nil : .damaged
  }

  private mutating func take(_ part: TarReader.Part) {
    switch part {
    case .file(let name, let size):
      currentName = name
      if Self.summedNames.contains(name) { digests[name] = IncrementalDigest(.sha256) }
      if name == Self.sumsName + ".sealed", size > 0 { hasSealedSums = true }
    case .content(let bytes):
      digests[currentName]?.update(bytes)
      if currentName == Self.sumsName { sums += bytes.prefix(Self.maxSumsBytes - sums.count) }
    }
  }
}
