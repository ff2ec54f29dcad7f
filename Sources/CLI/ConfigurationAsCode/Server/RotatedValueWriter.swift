package import Client
package import JSONText
internal import Primitives

/// Gives an existing object the values that a rotation has published, and leaves its other fields as the server has
/// them. Changes in the files are left to `config apply`, which shows and checks them first.
package struct RotatedValueWriter {
  private let client: APIClient
  private let resolve: (SecretReference) throws(ConfigurationFileError) -> String

  /// - Parameters:
  ///   - client: for the object's namespace.
  ///   - resolve: reads another secret of the object. Called only if the server would delete that secret otherwise.
  package init(_ client: APIClient, resolve: @escaping (SecretReference) throws(ConfigurationFileError) -> String) {
    self.client = client.withUntrustedPaths
    self.resolve = resolve
  }

  /// An object that does not exist needs nothing: it gets the current value when it is created.
  /// - Parameter data: the data of the rotated secret.
  package func write(_ references: RotatedReferences, from data: JSONObject) throws(ChangeWriter.Failure) {
    let object = references.object
    var values: JSONObject = [:]
    for (name, source) in references.fields {
      guard let value = data[source] else { throw .reference(ConfigurationFileError("the secret has no \(source)")) }
      values[name] = .string(value.stringValue ?? JSONText(value).string)
    }
    let repeated = Self.repeatedFields(of: object.kind, with: values.names)
    var stored: ConfigurationObject
    do throws(APIError) {
      guard let found = try ServerReader(client, unknownPath: .isAbsent).stored(object) else { return }
      stored = found
    } catch {
      // A write that repeats nothing needs no right to read.
      guard error.status == 403, repeated == [] else { throw .server(error) }
      stored = object
    }
    guard let repeated else { return try writeWhole(values, to: object, stored) }
    for name in repeated { values[name] = stored.fields[name] ?? "" }
    do throws(APIError) {
      let warnings = try client.accepted(APIRequest("POST", object.path, body: values))?.warnings ?? []
      if !warnings.isEmpty { client.warn(warnings) }
    } catch { throw .server(error) }
  }

  /// Returns the other fields that a write of these fields must contain, or nil if it must contain all.
  private static func repeatedFields(of kind: ObjectKind, with names: [String]) -> [String]? {
    // Such a route replaces the object, unless the write has nothing but its secret.
    if kind.updateClearsSecrets, names.contains(where: { kind.field($0)?.isSecret != true }) { return nil }
    return kind.repeatedWithSecrets?.filter { !names.contains($0) }
  }

  private func writeWhole(
    _ values: JSONObject, to declared: ConfigurationObject, _ stored: ConfigurationObject
  ) throws(ChangeWriter.Failure) {
    let kind = declared.kind
    if let name = values.names.first(where: kind.isFixed) {
      throw .reference(ConfigurationFileError("\(name) cannot change in an existing object. Delete the object"))
    }
    var object = declared
    object.fields = [:]
    for field in stored.allFields() where !field.isSecret {
      let isSet = stored.canonical(field) != field.defaultValue
      object.fields[field.name] =
        field.isTransient ? declared.fields[field.name] : isSet ? stored.fields[field.name] : nil
    }
    let cleared = kind.fields.filter { field in
      guard kind.updateClearsSecrets, case .secret(let mark) = field.type else { return false }
      return values[field.name] == nil && stored.hasSecret(markedBy: mark)
    }.map(\.name)
    object.references.removeAll { values[$0.field] == nil && !cleared.contains($0.field) }
    if let name = cleared.first(where: { name in !object.references.contains { $0.field == name } }) {
      throw .reference(ConfigurationFileError("the write would delete \(name). Declare it with a reference"))
    }
    let references = object.references
    let writer = ChangeWriter(client, store: nil) { reference throws(ConfigurationFileError) in
      let field = references.first { $0.reference == reference }?.field
      if let value = field.flatMap({ values[$0]?.stringValue }) { return value }
      return try resolve(reference)
    }
    try writer.make(Change(action: .update, object: object, previous: stored, sendsSecrets: true))
  }
}
