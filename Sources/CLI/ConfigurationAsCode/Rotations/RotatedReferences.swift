internal import FieldCopies
internal import Primitives

/// The references of one object to the fields that a rotation replaces.
package struct RotatedReferences: Sendable {
  package let object: ConfigurationObject
  /// Each field of the object, with the field of the rotated secret that has its value.
  package let fields: [(name: String, source: String)]
}

extension DeclaredConfiguration {
  /// Returns the objects that refer to a field of the rotation, or to a declared copy of one.
  package func references(to rotation: DeclaredRotation) -> [RotatedReferences] {
    let copies = secrets(copying: rotation).flatMap(\.copies)
    func source(of reference: SecretReference, in namespace: String) -> String? {
      guard let copy = copies.first(where: { reference.names($0.target, of: rotation.namespace, from: namespace) })
      else {
        return rotation.fields.first {
          reference.names(FieldAddress(secret: rotation.secret, field: $0), of: rotation.namespace, from: namespace)
        }
      }
      return rotation.fields.contains(copy.source.field) ? copy.source.field : nil
    }
    return tree.flatMap { ObjectOrder.sorted($0.objects.filter { !$0.references.isEmpty }) }.compactMap { object in
      let fields: [(name: String, source: String)] = object.references.compactMap { field, reference in
        source(of: reference, in: object.namespace).map { (field, $0) }
      }
      return fields.isEmpty ? nil : RotatedReferences(object: object, fields: fields)
    }
  }
}
