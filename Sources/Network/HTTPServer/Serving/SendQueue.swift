internal import Glibc
internal import Primitives

/// The bytes that a connection still has to send.
struct SendQueue {
  private var segments: [[UInt8]] = []
  /// Bytes of the first segment that are already sent.
  private var offset = 0
  private(set) var count = 0

  var isEmpty: Bool { count == 0 }

  mutating func append(_ bytes: [UInt8]) {
    if bytes.isEmpty { return }
    segments.append(bytes)
    count += bytes.count
  }

  mutating func append(_ bytes: UnsafeRawBufferPointer) { append([UInt8](bytes)) }

  /// Sends until the queue is empty (returns `bytes` with the count) or the transport accepts no more.
  mutating func flush(_ transport: inout Transport, sent: inout Int) -> Transport.Transfer {
    while let first = segments.first {
      let start = offset
      let result = first.withUnsafeBytes { transport.write(UnsafeRawBufferPointer(rebasing: $0[start...])) }
      guard case .bytes(let written) = result else { return result }
      offset += written
      count -= written
      sent += written
      if offset >= first.count {
        segments.removeFirst()
        offset = 0
      }
    }
    return .bytes(sent)
  }

  mutating func removeAll() { self = SendQueue() }
}
