internal import CPKCS11
internal import Primitives
internal import SealAPI

/// A vendor's library for its hardware security modules. It remains loaded until the process ends.
struct HSMLibrary: @unchecked Sendable {
  // Unchecked because the list is constant, and the library does its own locking.
  private let list: UnsafePointer<CK_FUNCTION_LIST>
  /// Sessions are opened one after the other.
  let opening = FiberMutex(())
  /// The number of open sessions.
  let sessions = Locked(0)

  private init(_ list: UnsafePointer<CK_FUNCTION_LIST>) { self.list = list }

  var functions: CK_FUNCTION_LIST { list.pointee }

  /// Global because libraries belong to the process, also if several seals use the same one.
  private static let loaded = FiberMutex(StringMap<HSMLibrary>())

  static func load(_ path: String) throws(SealError) -> HSMLibrary {
    try loaded.withLock { libraries throws(SealError) in
      if let library = libraries[path] { return library }
      var error: UnsafePointer<CChar>?
      guard let list = coffer_pkcs11_load(path, &error) else {
        throw .refused("cannot load the PKCS #11 library \(path): \(error.map { String(cString: $0) } ?? "")")
      }
      let library = HSMLibrary(list)
      libraries[path] = library
      return library
    }
  }

  /// Some libraries look for tokens only when they are initialised. This repeats it, unless a session would end. The
  /// caller must hold `opening`.
  func reloadTokens() {
    if sessions.withLock({ $0 }) == 0 { coffer_pkcs11_reset(list) }
  }

  /// SoftHSM reads the PIN only when it is initialised, so it would accept an old one until the next start.
  var cachesPIN: Bool {
    var information = CK_INFO()
    guard functions.C_GetInfo(&information) == CKR_OK else { return false }
    return withUnsafeBytes(of: information.manufacturerID) { $0.starts(with: "SoftHSM ".utf8) }
  }

  static let wrongPIN = SealError.refused("the HSM refused the PIN: correct it and restart the server")

  /// - Throws: `refused` if the configuration is wrong. Other errors can be temporary.
  static func check(_ result: CK_RV, _ operation: String) throws(SealError) {
    switch result {
    case CKR_OK: return
    case CKR_PIN_INCORRECT, CKR_PIN_INVALID, CKR_PIN_LEN_RANGE: throw wrongPIN
    case CKR_PIN_LOCKED: throw .refused("the PIN of the HSM is locked after too many wrong attempts")
    case CKR_ENCRYPTED_DATA_INVALID, CKR_ENCRYPTED_DATA_LEN_RANGE:
      throw .refused("the key in the HSM is not the one that encrypted the data")
    case CKR_MECHANISM_INVALID, CKR_MECHANISM_PARAM_INVALID, CKR_KEY_FUNCTION_NOT_PERMITTED, CKR_KEY_TYPE_INCONSISTENT:
      throw .refused("the HSM cannot use the key with this mechanism (\(operation): 0x\(String(result, radix: 16)))")
    case CKR_ARGUMENTS_BAD where ["C_EncryptInit", "C_DecryptInit"].contains(operation):
      throw .refused(
        "the HSM failed in \(operation) with CKR_ARGUMENTS_BAD: for an RSA key, it may need rsa_oaep_hash = \"sha1\"")
    default: throw .unavailable("the HSM failed in \(operation) with the error 0x\(String(result, radix: 16))")
    }
  }
}
