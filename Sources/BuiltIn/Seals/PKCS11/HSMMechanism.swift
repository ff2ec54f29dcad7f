internal import CPKCS11
internal import Primitives
internal import SealAPI
internal import SecretMemory

/// How the HSM encrypts the data key. The raw values are those of PKCS #11, and part of the stored data.
package enum HSMMechanism: UInt, Sendable {
  case aesGCM = 0x1087
  case aesCBC = 0x1085
  case rsaOAEP = 0x9

  /// A mechanism in the notation of the configuration: decimal, or hexadecimal with `0x`.
  package init?(_ text: String) {
    let number = text.hasPrefix("0x") ? UInt(text.dropFirst(2), radix: 16) : UInt(text)
    guard let number, let mechanism = HSMMechanism(rawValue: number) else { return nil }
    self = mechanism
  }

  var encryptionKeyClass: CK_OBJECT_CLASS { self == .rsaOAEP ? CKO_PUBLIC_KEY : CKO_SECRET_KEY }
  var decryptionKeyClass: CK_OBJECT_CLASS { self == .rsaOAEP ? CKO_PRIVATE_KEY : CKO_SECRET_KEY }
  var nonceBytes: Int {
    switch self {
    case .aesGCM: 12
    case .aesCBC: 16
    case .rsaOAEP: 0
    }
  }

  /// Passes the mechanism with its parameters to `body`. The module may use them until the operation ends, and may
  /// replace the nonce by its own.
  func with<R>(
    nonce: inout [UInt8], hash: PKCS11Seal.OAEPHash, _ body: (UnsafeMutablePointer<CK_MECHANISM>) -> R
  ) -> R {
    func call<P>(_ parameters: inout P) -> R {
      withUnsafeMutableBytes(of: &parameters) { bytes in
        var mechanism = CK_MECHANISM(
          mechanism: CK_MECHANISM_TYPE(rawValue), pParameter: bytes.baseAddress, ulParameterLen: CK_ULONG(bytes.count))
        return body(&mechanism)
      }
    }
    return nonce.withUnsafeMutableBufferPointer { nonce in
      switch self {
      case .aesGCM:
        var parameters = coffer_pkcs11_gcm(
          iv: nonce.baseAddress, iv_bytes: UInt(nonce.count), iv_bits: UInt(nonce.count) * 8, associated_data: nil,
          associated_bytes: 0, tag_bits: 128)
        return call(&parameters)
      case .aesCBC:
        var mechanism = CK_MECHANISM(
          mechanism: CK_MECHANISM_TYPE(rawValue), pParameter: nonce.baseAddress, ulParameterLen: CK_ULONG(nonce.count))
        return body(&mechanism)
      case .rsaOAEP:
        let (hashAlgorithm, maskFunction) = hash.identifiers
        var parameters = CK_RSA_PKCS_OAEP_PARAMS(
          hashAlg: hashAlgorithm, mgf: maskFunction, source: CKZ_DATA_SPECIFIED, pSourceData: nil, ulSourceDataLen: 0)
        return call(&parameters)
      }
    }
  }
}

extension PKCS11Seal {
  /// The hash function of RSA-OAEP.
  package enum OAEPHash: String, Sendable, CaseIterable {
    case sha1, sha224, sha256, sha384, sha512

    var identifiers: (CK_MECHANISM_TYPE, CK_RSA_PKCS_MGF_TYPE) {
      switch self {
      case .sha1: (CKM_SHA_1, 1)
      case .sha224: (CKM_SHA224, 5)
      case .sha256: (CKM_SHA256, 2)
      case .sha384: (CKM_SHA384, 3)
      case .sha512: (CKM_SHA512, 4)
      }
    }
  }
}
