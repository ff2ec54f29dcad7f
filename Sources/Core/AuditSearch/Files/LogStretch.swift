internal import Glibc
internal import Primitives

/// The lines that pass a filter in a part of a file. It gets the content from front to back, and keeps the last lines.
struct LogStretch {
  struct Line {
    /// Where it begins in the uncompressed content.
    let offset: Int
    let bytes: [UInt8]
  }

  private static let maxKeptBytes: Int = 16 << 20
  private static let longLineBytes: Int = 1 << 20
  private static let sampledLines: Int = 8

  /// Oldest first.
  private(set) var lines: ArraySlice<Line> = []
  /// `lines` is complete from this offset on.
  private(set) var start: Int
  /// The offset after the content that was received.
  private(set) var end: Int
  /// Whether a part of the file was lost, or was too large to read.
  var isDamaged: Bool = false

  private let filter: LineFilter
  private var keptBytes: Int = 0
  private var lineCount: Int = 0
  private var lineStart: Int
  private var partial: [UInt8] = []
  private var shortener: EntryShortener?

  init(at offset: Int, filter: LineFilter) {
    self.filter = filter
    start = offset
    end = offset
    lineStart = offset
  }

  mutating func append(_ piece: ArraySlice<UInt8>) {
    piece.withUnsafeBytes { piece in
      guard let base = piece.baseAddress else { return }
      var done = 0
      while done < piece.count {
        let feed = memchr(base + done, 0x0A, piece.count - done).map { UnsafeRawPointer($0) - base }
        let part = UnsafeRawBufferPointer(start: base + done, count: (feed ?? piece.count) - done)
        let count = part.count + (feed == nil ? 0 : 1)
        done += count
        end += count
        if feed != nil, partial.isEmpty, shortener == nil, part.count < Self.longLineBytes {
          add(part)
        } else {
          collect(part)
          if feed != nil { finishLine() }
        }
      }
    }
  }

  /// Call this after the last piece, which need not end with a line feed.
  mutating func finishLine() {
    let line = shortener?.bytes ?? partial
    shortener = nil
    partial = []
    line.withUnsafeBytes { add($0) }
  }

  private mutating func collect(_ part: UnsafeRawBufferPointer) {
    if shortener != nil {
      shortener?.append(part)
      return
    }
    partial.append(contentsOf: part)
    if partial.count < Self.longLineBytes { return }
    var shortened = EntryShortener()
    partial.withUnsafeBytes { shortened.append($0) }
    shortener = shortened
    partial = []
  }

  private mutating func add(_ line: UnsafeRawBufferPointer) {
    defer { lineStart = end }
    if line.isEmpty { return }
    lineCount += 1
    // The first lines tell how far back the stretch reaches.
    guard lineCount <= Self.sampledLines || filter.passes(line) else { return }
    lines.append(Line(offset: lineStart, bytes: Array(line)))
    keptBytes += Self.cost(line.count)
    while keptBytes > Self.maxKeptBytes, let dropped = lines.popFirst() {
      keptBytes -= Self.cost(dropped.bytes.count)
      start = lines.first?.offset ?? end
    }
  }

  /// Short lines take more memory than their bytes.
  private static func cost(_ bytes: Int) -> Int { bytes + 64 }
}
