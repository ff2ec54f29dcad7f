internal import Consensus
internal import Primitives

/// Finds the frames in a stream of bytes. Its memory grows with what has arrived, not with what a frame announces.
struct FrameReader {
  private var buffer: [UInt8] = []

  private static let keptCapacity: Int = 256 << 10

  mutating func add(_ bytes: UnsafeRawBufferPointer) { buffer.append(contentsOf: bytes) }

  /// The complete frames, without those that this version cannot read. Nil if one has an impossible length.
  mutating func takeFrames() -> [Frame]? {
    var frames: [Frame] = []
    let used: Int? = buffer.withUnsafeBytes { bytes in
      var at: Int = 0
      while let size = Envelope.size(UnsafeRawBufferPointer(rebasing: bytes[at...])) {
        guard size >= Frame.headerSize, size <= Envelope.largestSize else { return nil }
        guard let whole = bytes.bytes(at: at, count: size) else { break }
        if let frame = Frame(whole) { frames.append(frame) }
        at += size
      }
      return at
    }
    guard let used else { return nil }
    if used == buffer.count {
      buffer.removeAll(keepingCapacity: buffer.capacity <= Self.keptCapacity)
    } else {
      buffer.removeFirst(used)
    }
    return frames
  }
}

extension [Frame] {
  /// Each node speaks only for itself.
  func messages(of sender: NodeID) -> [Envelope] {
    compactMap { frame in
      if case .message(let envelope) = frame, envelope.sender == sender { envelope } else { nil }
    }
  }
}
