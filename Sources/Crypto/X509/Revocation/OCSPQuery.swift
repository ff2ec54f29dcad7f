internal import COpenSSL
internal import Cryptography
internal import Primitives

/// What a client asks a responder (RFC 6960, section 4.1): the status of one or more certificates.
package struct OCSPQuery: Sendable, Equatable {
  package struct Item: Sendable, Equatable {
    /// The `CertID` in DER, which the response repeats.
    package let id: [UInt8]
    package let serial: SerialNumber
    /// Nil for a hash that we do not know.
    let hash: HashFunction?
    let nameHash: [UInt8]
    let keyHash: [UInt8]

    /// Whether this authority issued the certificate, as far as the client knows.
    package func isIssued(by authority: Certificate) -> Bool {
      guard let hash else { return false }
      return hash.digest(of: authority.subject.der) == nameHash && hash.digest(of: authority.publicKeyBits) == keyHash
    }
  }

  package let items: [Item]

  private static let maxItems = 64

  package init(der: [UInt8]) throws(MalformedStructure) {
    defer { ERR_clear_error() }
    var length = 0
    let request = der.withUnsafeBufferPointer { der -> OpaquePointer? in
      var position = der.baseAddress
      let request = d2i_OCSP_REQUEST(nil, &position, der.count)
      if let position, let start = der.baseAddress { length = position - start }
      return request
    }
    guard let request else { throw MalformedStructure("the OCSP request is malformed") }
    defer { OCSP_REQUEST_free(request) }
    guard length == der.count else { throw MalformedStructure("there are bytes after the OCSP request") }
    let count = Int(OCSP_request_onereq_count(request))
    guard (1...Self.maxItems).contains(count) else {
      throw MalformedStructure("the OCSP request asks for \(count) certificates")
    }
    var items: [Item] = []
    for index in 0..<count {
      guard let single = OCSP_request_onereq_get0(request, Int32(index)), let id = OCSP_onereq_get0_id(single) else {
        throw MalformedStructure("the OCSP request is malformed")
      }
      items.append(try Self.item(id))
    }
    self.items = items
  }

  private static func item(_ id: OpaquePointer) throws(MalformedStructure) -> Item {
    var name: UnsafeMutablePointer<ASN1_OCTET_STRING>?
    var algorithm: OpaquePointer?
    var key: UnsafeMutablePointer<ASN1_OCTET_STRING>?
    var serial: UnsafeMutablePointer<ASN1_INTEGER>?
    guard OCSP_id_get0_info(&name, &algorithm, &key, &serial, id) == 1, let name, let key, let serial,
      let der = DER.encode({ i2d_OCSP_CERTID(id, $0) })
    else { throw MalformedStructure("the OCSP request is malformed") }
    return Item(
      id: der, serial: try SerialNumber(serial), hash: hashes[try ASN1.objectIdentifier(algorithm)],
      nameHash: ASN1.bytes(name), keyHash: ASN1.bytes(key))
  }

  private static let hashes: StringMap<HashFunction> = [
    "1.3.14.3.2.26": .sha1, "2.16.840.1.101.3.4.2.1": .sha256, "2.16.840.1.101.3.4.2.2": .sha384,
    "2.16.840.1.101.3.4.2.3": .sha512,
  ]
}

extension Certificate {
  /// The public key without its algorithm, by whose hash OCSP identifies authorities.
  var publicKeyBits: [UInt8] { X509_get0_pubkey_bitstr(pointer).map { ASN1.bytes($0) } ?? [] }
}
