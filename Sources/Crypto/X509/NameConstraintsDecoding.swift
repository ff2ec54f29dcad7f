internal import COpenSSL
internal import Cryptography
internal import Primitives

extension NameConstraints {
  /// Nil if the extension is malformed, or has constraints that this type cannot hold, such as directory names.
  /// - Parameter skipsOtherForms: leaves out such constraints instead.
  package init?(of certificate: Certificate, skipsOtherForms: Bool = false) {
    self.init()
    for item in certificate.extensions where item.type == CertificateExtension.TypeID.nameConstraints {
      guard let sequence = Self.single(item.value), let lists = Self.elements(sequence.content)
      else { return nil }
      for list in lists {
        guard list.tag <= 1, let names = Self.names(list.content, skipsOtherForms) else { return nil }
        if list.tag == 0 { permitted = names } else { excluded = names }
      }
    }
  }

  private typealias Element = (tag: Int32, content: [UInt8])

  private static func names(_ der: [UInt8], _ skipsOtherForms: Bool) -> Names? {
    guard let subtrees = elements(der) else { return nil }
    var names = Names()
    for subtree in subtrees {
      guard let name = single(subtree.content) else { return nil }
      let text = String(decoding: name.content, as: UTF8.self)
      switch name.tag {
      case GEN_EMAIL: names.emailAddresses.append(text)
      case GEN_DNS: names.dnsDomains.append(text)
      case GEN_URI: names.uriDomains.append(text)
      case GEN_IPADD where [8, 32].contains(name.content.count): names.ipRanges.append(name.content)
      default: if !skipsOtherForms { return nil }
      }
    }
    return names
  }

  private static func single(_ der: [UInt8]) -> Element? { elements(der).flatMap { $0.count == 1 ? $0.first : nil } }

  private static func elements(_ der: [UInt8]) -> [Element]? {
    der.withUnsafeBufferPointer { bytes in
      guard let base = bytes.baseAddress else { return [] }
      var found: [Element] = []
      var at: Int = 0
      while at < bytes.count {
        var content: UnsafePointer<UInt8>? = base + at
        var length: Int = 0
        var tag: Int32 = 0
        var kind: Int32 = 0
        // The bits for an error, which includes a length beyond the end, and for an indefinite length.
        guard ASN1_get_object(&content, &length, &tag, &kind, bytes.count - at) & 0x81 == 0, let content else {
          ERR_clear_error()
          return nil
        }
        found.append((tag, Array(UnsafeBufferPointer(start: content, count: length))))
        at = content - base + length
      }
      return found
    }
  }
}
