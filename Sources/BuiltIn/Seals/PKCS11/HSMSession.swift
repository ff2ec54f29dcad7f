internal import CPKCS11
internal import Primitives
internal import SealAPI
internal import SecretMemory

/// A session in which the token's keys can be used. It ends with the last reference.
final class HSMSession {
  let functions: CK_FUNCTION_LIST
  let slot: CK_SLOT_ID
  private let library: HSMLibrary
  let handle: CK_SESSION_HANDLE

  init(_ configuration: PKCS11Seal.Configuration) throws(SealError) {
    let library = try HSMLibrary.load(configuration.library)
    self.library = library
    let functions = library.functions
    self.functions = functions
    // Generated keys need a session that can write.
    let flags = CKF_SERIAL_SESSION | (configuration.generatesKey ? CKF_RW_SESSION : 0)
    (slot, handle) = try library.opening.withLock { _ throws(SealError) in
      if library.cachesPIN { library.reloadTokens() }
      let slot = try Self.slot(configuration, library)
      var handle: CK_SESSION_HANDLE = 0
      let result = functions.C_OpenSession(slot, flags, nil, nil, &handle)
      // AWS CloudHSM has no read-only sessions.
      if result != CKR_OK, functions.C_OpenSession(slot, flags | CKF_RW_SESSION, nil, nil, &handle) != CKR_OK {
        try HSMLibrary.check(result, "C_OpenSession")
      }
      library.sessions.withLock { $0 += 1 }
      return (slot, handle)
    }
    // All sessions of a process share the login.
    let result = configuration.pin.withBytes { pin in
      let bytes = UnsafeMutableRawBufferPointer(mutating: pin).assumingMemoryBound(to: UInt8.self)
      return functions.C_Login(handle, CKU_USER, bytes.baseAddress, CK_ULONG(bytes.count))
    }
    if result != CKR_USER_ALREADY_LOGGED_IN { try HSMLibrary.check(result, "C_Login") }
  }

  // This also runs if the login fails.
  deinit {
    _ = functions.C_CloseSession(handle)
    library.sessions.withLock { $0 -= 1 }
  }

  private static func slot(
    _ configuration: PKCS11Seal.Configuration, _ library: HSMLibrary
  ) throws(SealError) -> CK_SLOT_ID {
    if let slot = configuration.slot { return CK_SLOT_ID(slot) }
    if let slot = try slot(ofToken: configuration.tokenLabel, library.functions) { return slot }
    library.reloadTokens()
    if let slot = try slot(ofToken: configuration.tokenLabel, library.functions) { return slot }
    throw .refused("the HSM has no token with the label \"\(configuration.tokenLabel)\"")
  }

  private static func slot(ofToken name: String, _ functions: CK_FUNCTION_LIST) throws(SealError) -> CK_SLOT_ID? {
    var count: CK_ULONG = 0
    try HSMLibrary.check(functions.C_GetSlotList(1, nil, &count), "C_GetSlotList")
    var slots = [CK_SLOT_ID](repeating: 0, count: Int(min(count, 4096)))
    count = CK_ULONG(slots.count)
    try HSMLibrary.check(functions.C_GetSlotList(1, &slots, &count), "C_GetSlotList")
    for slot in slots.prefix(Int(min(count, 4096))) {
      var token = CK_TOKEN_INFO()
      guard functions.C_GetTokenInfo(slot, &token) == CKR_OK else { continue }
      // Labels are padded with spaces.
      let label = withUnsafeBytes(of: token.label) { String(decoding: $0, as: UTF8.self) }
      if label.trimmingWhitespace() == name { return slot }
    }
    return nil
  }

  func supports(_ mechanism: CK_MECHANISM_TYPE) -> Bool {
    var information = CK_MECHANISM_INFO()
    return functions.C_GetMechanismInfo(slot, mechanism, &information) == CKR_OK
      && information.flags & CKF_ENCRYPT != 0
  }

  /// The only key of this class with the configured label and ID; nil if there is none.
  func key(_ keyClass: CK_OBJECT_CLASS, _ configuration: PKCS11Seal.Configuration) throws(SealError)
    -> CK_OBJECT_HANDLE?
  {
    var attributes = HSMAttributes()
    attributes.add(CKA_CLASS, keyClass)
    if !configuration.keyLabel.isEmpty { attributes.add(CKA_LABEL, bytes: Array(configuration.keyLabel.utf8)) }
    if !configuration.keyID.isEmpty { attributes.add(CKA_ID, bytes: configuration.keyID) }
    let functions = functions
    let handle = handle
    let result = attributes.withTemplate { functions.C_FindObjectsInit(handle, $0, $1) }
    try HSMLibrary.check(result, "C_FindObjectsInit")
    defer { _ = functions.C_FindObjectsFinal(handle) }
    var found: [CK_OBJECT_HANDLE] = [0, 0]
    var count: CK_ULONG = 0
    try HSMLibrary.check(functions.C_FindObjects(handle, &found, 2, &count), "C_FindObjects")
    if count > 1 { throw .refused("the HSM has several keys \"\(configuration.keyName)\": set key_id, too") }
    return count == 1 ? found[0] : nil
  }

  /// Creates an AES key that never leaves the HSM.
  func generateKey(_ configuration: PKCS11Seal.Configuration) throws(SealError) -> CK_OBJECT_HANDLE {
    var attributes = HSMAttributes()
    attributes.add(CKA_VALUE_LEN, 32)
    if !configuration.keyLabel.isEmpty { attributes.add(CKA_LABEL, bytes: Array(configuration.keyLabel.utf8)) }
    if !configuration.keyID.isEmpty { attributes.add(CKA_ID, bytes: configuration.keyID) }
    for name in [CKA_TOKEN, CKA_PRIVATE, CKA_SENSITIVE, CKA_ENCRYPT, CKA_DECRYPT] { attributes.add(name, bytes: [1]) }
    attributes.add(CKA_EXTRACTABLE, bytes: [0])
    let functions = functions
    let handle = handle
    var mechanism = CK_MECHANISM(mechanism: CKM_AES_KEY_GEN, pParameter: nil, ulParameterLen: 0)
    var key: CK_OBJECT_HANDLE = 0
    let result = attributes.withTemplate { functions.C_GenerateKey(handle, &mechanism, $0, $1, &key) }
    try HSMLibrary.check(result, "C_GenerateKey")
    return key
  }
}

/// The attributes of a key to find or to create.
struct HSMAttributes {
  private var values: [(CK_ATTRIBUTE_TYPE, [UInt8])] = []

  mutating func add(_ type: CK_ATTRIBUTE_TYPE, bytes: [UInt8]) { values.append((type, bytes)) }
  mutating func add(_ type: CK_ATTRIBUTE_TYPE, _ value: CK_ULONG) {
    add(type, bytes: withUnsafeBytes(of: value) { Array($0) })
  }

  func withTemplate<R>(_ body: (UnsafeMutablePointer<CK_ATTRIBUTE>?, CK_ULONG) -> R) -> R {
    var all = values.flatMap(\.1)
    return all.withUnsafeMutableBytes { memory in
      var offset = 0
      var template: [CK_ATTRIBUTE] = []
      for (type, bytes) in values {
        template.append(
          CK_ATTRIBUTE(type: type, pValue: memory.baseAddress.map { $0 + offset }, ulValueLen: CK_ULONG(bytes.count)))
        offset += bytes.count
      }
      return template.withUnsafeMutableBufferPointer { body($0.baseAddress, CK_ULONG($0.count)) }
    }
  }
}
