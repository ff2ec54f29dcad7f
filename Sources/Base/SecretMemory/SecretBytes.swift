internal import CSystem

/// Bytes that are never printed, are compared in constant time, and are zeroed with the last reference.
///
/// Only `withBytes` reads them, so a search for that name finds all code that sees secrets.
package struct SecretBytes: Sendable, Equatable, CustomStringConvertible, CustomDebugStringConvertible,
  CustomReflectable
{
  private let storage: Storage

  /// Copies `bytes`. The caller must zero its own copy.
  package init(copying bytes: some Collection<UInt8>) {
    storage = Storage(count: bytes.count)
    storage.memory.copyBytes(from: bytes)
  }

  /// Allocates `count` bytes that `fill` writes in place.
  package init(count: Int, fill: (UnsafeMutableRawBufferPointer) -> Void) {
    storage = Storage(count: count)
    fill(storage.memory)
  }

  package var count: Int { storage.memory.count }

  /// Passes the bytes to `body`, which must not keep the pointer.
  package func withBytes<R, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> R) throws(E) -> R {
    try body(UnsafeRawBufferPointer(storage.memory))
  }

  /// Whether length and bytes are equal. The time depends only on the length.
  package static func == (a: SecretBytes, b: SecretBytes) -> Bool {
    a.count == b.count
      && constantTimeEqual(UnsafeRawBufferPointer(a.storage.memory), UnsafeRawBufferPointer(b.storage.memory))
  }

  package var description: String { "[redacted]" }
  package var debugDescription: String { "[redacted]" }
  package var customMirror: Mirror { Mirror(self, children: []) }

  private final class Storage: @unchecked Sendable {
    // Unchecked because the memory does not change after initialization.
    let memory: UnsafeMutableRawBufferPointer

    init(count: Int) { memory = .allocate(byteCount: count, alignment: 16) }

    deinit {
      coffer_zero(memory.baseAddress, memory.count)
      memory.deallocate()
    }
  }
}

/// The time depends only on the lengths.
package func constantTimeEqual(_ a: UnsafeRawBufferPointer, _ b: UnsafeRawBufferPointer) -> Bool {
  a.count == b.count && coffer_equal(a.baseAddress, b.baseAddress, a.count) == 1
}

/// Compares strings. The time depends only on their lengths.
package func constantTimeEqual(_ a: String, _ b: String) -> Bool {
  var a = a
  var b = b
  return a.withUTF8 { x in b.withUTF8 { y in constantTimeEqual(UnsafeRawBufferPointer(x), UnsafeRawBufferPointer(y)) } }
}

/// Zeroes a buffer that another library allocated.
package func zero(_ buffer: UnsafeMutableRawBufferPointer) { coffer_zero(buffer.baseAddress, buffer.count) }
