internal import COpenSSL
internal import Primitives

/// Computes the hash of a message in several parts.
package final class IncrementalDigest {
  private let function: HashFunction
  private let context: OpaquePointer?
  private var succeeded: Bool

  package init(_ function: HashFunction) {
    self.function = function
    context = EVP_MD_CTX_new()
    let algorithm = EVP_MD_fetch(nil, function.libraryName, nil)
    succeeded = EVP_DigestInit_ex(context, algorithm, nil) == 1
    EVP_MD_free(algorithm)
  }

  deinit { EVP_MD_CTX_free(context) }

  package func update(_ bytes: some Collection<UInt8>) {
    succeeded = withContiguousBytes(bytes) { EVP_DigestUpdate(context, $0.baseAddress, $0.count) == 1 } && succeeded
  }

  /// Returns the digest. Call it only once.
  package func finish() -> [UInt8] {
    [UInt8](unsafeUninitializedCapacity: function.outputBytes) { out, filled in
      // This fails only if memory runs out.
      guard succeeded, EVP_DigestFinal_ex(context, out.baseAddress, nil) == 1 else {
        preconditionFailure("the cryptographic library failed at \(function.rawValue)")
      }
      filled = function.outputBytes
    }
  }
}
