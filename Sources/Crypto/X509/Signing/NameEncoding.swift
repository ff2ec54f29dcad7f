internal import Cryptography
internal import Primitives

extension DistinguishedName {
  /// A name in DER.
  /// - Parameter parts: the relative names. Attributes of one part have the same rank, such as several departments.
  package static func der(_ parts: [[Attribute]]) -> [UInt8] {
    DER.sequence(
      of: parts.filter { !$0.isEmpty }.map { attributes in
        DER.set(
          of: attributes.map { attribute in
            DER.sequence(DER.objectIdentifier(attribute.type) ?? [], DER.directoryString(attribute.value))
          })
      })
  }
}
