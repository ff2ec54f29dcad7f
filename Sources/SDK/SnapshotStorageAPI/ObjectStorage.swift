internal import Primitives

// What the storages of cloud providers have in common.

/// The folder in a bucket, as it stands before each name: empty, or with a slash at its end.
package func objectFolder(_ path: String) -> String {
  path.utf8.split(separator: UInt8(ascii: "/")).map { String(decoding: $0, as: UTF8.self) + "/" }.joined()
}

/// Divides a file that arrives in pieces into parts of equal size, because services take large files only in parts.
package struct UploadParts {
  private let size: Int
  /// What the last part will contain. Never empty after the first piece.
  package private(set) var rest: [UInt8] = []

  package init(size: Int) { self.size = size }

  /// Calls `upload` for each part that is complete and not the last one.
  package mutating func add(_ bytes: [UInt8], upload: ([UInt8]) throws -> Void) throws {
    rest += bytes
    while rest.count > size {
      try upload(Array(rest.prefix(size)))
      rest.removeFirst(size)
    }
  }
}

// `withoutActuallyEscaping` puts the length of this file's path into the program. Builds must not depend on it.
#sourceLocation(file:"fixed",line:1)
/// Ends a transfer at the first error of `receive`, and throws that error.
package func streaming(
  to receive: (ArraySlice<UInt8>) throws -> Void, _ transfer: ((ArraySlice<UInt8>) -> Bool) throws -> Void
) throws {
  var failure: (any Error)?
  try withoutActuallyEscaping(receive) { receive in
    try transfer { bytes in
      do {
        try receive(bytes)
        return true
      } catch {
        failure = error
        return false
      }
    }
  }
  if let failure { throw failure }
}
#sourceLocation()
