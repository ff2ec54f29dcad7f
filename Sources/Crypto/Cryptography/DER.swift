internal import Primitives

/// Encodes OpenSSL's structures in DER (X.690).
package enum DER {
  /// Calls a function such as `i2d_X509` twice: with nil for the length, then to write. Nil if it fails.
  package static func encode(_ write: (UnsafeMutablePointer<UnsafeMutablePointer<UInt8>?>?) -> Int32) -> [UInt8]? {
    let count = Int(write(nil))
    guard count > 0 else { return nil }
    var written = 0
    let bytes = [UInt8](unsafeUninitializedCapacity: count) { out, filled in
      var position = out.baseAddress
      written = Int(write(&position))
      filled = max(0, min(written, count))
    }
    return written == count ? bytes : nil
  }
}
