package import JSONText
internal import Primitives

/// The address of one field of a KV secret, written as `secret/shop#password`.
package struct FieldAddress: Sendable, Equatable, CustomStringConvertible {
  /// The secret's path, including its mount and relative to the namespace.
  package let secret: String
  package let field: String

  package init(secret: String, field: String) {
    self.secret = secret
    self.field = field
  }

  package init?(_ text: String) {
    let parts = text.split(separator: "#", omittingEmptySubsequences: false)
    guard parts.count == 2, !parts[1].isEmpty, !text.containsByte(where: { $0 < 0x20 || $0 == 0x7F }) else {
      return nil
    }
    let segments = parts[0].split(separator: "/", omittingEmptySubsequences: false)
    guard segments.count > 1, !segments.contains(where: { ["", ".", ".."].contains($0) }) else { return nil }
    self.init(secret: String(parts[0]), field: String(parts[1]))
  }

  package var description: String { "\(secret)#\(field)" }

  package static func == (a: FieldAddress, b: FieldAddress) -> Bool { a.secret == b.secret && a.field == b.field }
}

/// A field of a KV secret that is kept equal to another field.
///
/// Both secrets have a mark in their custom metadata. Anyone who may write that metadata can forge a mark, so only the
/// copies declared in the configuration decide where a value is written.
package struct FieldCopy: Sendable, Equatable {
  package typealias Mark = (name: String, value: String)

  private static let atSource: String = "copied_to:"
  private static let atTarget: String = "copy_of:"

  package let source: FieldAddress
  package let target: FieldAddress

  package init(source: FieldAddress, target: FieldAddress) {
    self.source = source
    self.target = target
  }

  package var markOfSource: Mark { (Self.atSource + target.description, source.field) }
  package var markOfTarget: Mark { (Self.atTarget + target.field, source.description) }

  package static func isMark(_ name: String) -> Bool { name.hasPrefix(atSource) || name.hasPrefix(atTarget) }

  /// Returns which fields of the KV secret are copied to which other fields, according to its custom metadata.
  package static func from(_ secret: String, metadata: JSONValue?) -> [FieldCopy] {
    marks(atSource, metadata).compactMap { name, value in
      FieldAddress(name).map { FieldCopy(source: FieldAddress(secret: secret, field: value), target: $0) }
    }
  }

  /// Returns which fields of the KV secret are copied from which other fields, according to its custom metadata.
  package static func into(_ secret: String, metadata: JSONValue?) -> [FieldCopy] {
    marks(atTarget, metadata).compactMap { name, value in
      FieldAddress(value).map { FieldCopy(source: $0, target: FieldAddress(secret: secret, field: name)) }
    }
  }

  private static func marks(_ prefix: String, _ metadata: JSONValue?) -> [Mark] {
    (metadata?["custom_metadata"]?.objectValue?.members ?? []).compactMap { member in
      member.name.after(prefix: prefix).map { (String($0), member.value.stringValue ?? "") }
    }
  }
}
