internal import Primitives

/// A message of a call. On the wire, it follows a byte that says whether it is compressed, and four with its length.
struct Message: Sendable {
  static let prefixBytes: Int = 5

  var bytes: [UInt8]
  var reservation: ByteBudget.Reservation?
}

/// Finds the messages in the data of a call, wherever the frames of HTTP/2 end.
struct MessageDecoder {
  private let maxBytes: Int
  private let budget: ByteBudget
  private var prefixCount: Int = 0
  private var length: Int = 0
  private var current: Message?

  init(maxBytes: Int, budget: ByteBudget) {
    self.maxBytes = maxBytes
    self.budget = budget
  }

  var isInsideMessage: Bool { prefixCount > 0 }

  /// Removes bytes from `input` until a message is complete. Nil if that needs more input.
  mutating func next(from input: inout UnsafeRawBufferPointer) throws(GRPCError) -> Message? {
    while prefixCount < Message.prefixBytes {
      guard let byte = input.first else { return nil }
      input = UnsafeRawBufferPointer(rebasing: input.dropFirst())
      if prefixCount == 0, byte != 0 { throw .connection("the other side has compressed a message") }
      length = length << 8 | Int(byte)
      prefixCount += 1
    }
    if current == nil {
      guard length <= maxBytes, let reservation = budget.reserve(length) else { throw .tooLarge }
      current = Message(bytes: [], reservation: reservation)
      current?.bytes.reserveCapacity(length)
    }
    let part = UnsafeRawBufferPointer(rebasing: input.prefix(length))
    input = UnsafeRawBufferPointer(rebasing: input.dropFirst(part.count))
    part.withMemoryRebound(to: UInt8.self) { current?.bytes.append(contentsOf: $0) }
    length -= part.count
    guard length == 0 else { return nil }
    prefixCount = 0
    return current.take()
  }
}

/// The messages that a call has yet to send.
struct MessageEncoder {
  private var messages: [Message] = []
  /// How much of the first message has been written, with its prefix.
  private var position: Int = 0

  var count: Int { messages.count }

  mutating func append(_ message: Message) { messages.append(message) }

  /// Fills `space` as far as possible, and returns the number of bytes.
  mutating func write(to space: UnsafeMutableRawBufferPointer) -> Int {
    var used = 0
    while used < space.count, let bytes = messages.first?.bytes {
      if position < Message.prefixBytes {
        space[used] = UInt8(truncatingIfNeeded: bytes.count >> (8 * (Message.prefixBytes - 1 - position)))
        used += 1
        position += 1
      } else {
        bytes.withUnsafeBytes { bytes in
          let part = bytes.dropFirst(position - Message.prefixBytes).prefix(space.count - used)
          UnsafeMutableRawBufferPointer(rebasing: space[used...]).copyMemory(from: .init(rebasing: part))
          used += part.count
          position += part.count
        }
      }
      if position == Message.prefixBytes + bytes.count {
        messages.removeFirst()
        position = 0
      }
    }
    return used
  }
}
