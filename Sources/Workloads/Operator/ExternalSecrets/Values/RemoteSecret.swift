package import JSONText
internal import Primitives
package import SecretMemory
internal import WorkloadAccess

/// The fields of a secret that was read from a store.
package struct RemoteSecret: Sendable {
  private let fields: JSONObject

  init(fields: JSONObject) { self.fields = JSONValue.object(fields).canonical.objectValue ?? [:] }
  private init(sorted fields: JSONValue) { self.fields = fields.objectValue ?? [:] }

  /// - Parameter data: the member `data` of the response.
  /// - Returns: nil if there is no secret, also if its latest version was deleted.
  package init?(data: JSONObject?, version: VaultProvider.EngineVersion) {
    guard let fields = version == .v2 ? data?["data"]?.objectValue : data else { return nil }
    // Numbers keep their text, such as 1.50. Only Vault's version 2 prints exponents in its own way.
    self.init(sorted: JSONValue.object(fields).sorted { version == .v2 && $0.hasExponent ? $0.inJSON : $0.text })
  }

  /// The metadata that people set, and a few fields of the engine. All values are texts.
  package init(metadata: JSONObject) {
    var fields = metadata["custom_metadata"]?.objectValue ?? [:]
    for name in ["created_time", "current_version", "delete_version_after"] {
      guard let value = metadata[name], !value.isNull else { continue }
      fields[name] = .string(value.stringValue ?? JSONText(value).string)
    }
    self.init(fields: fields)
  }

  /// The same secret with a counter that stands still; nil if it has no counter.
  var steady: RemoteSecret? {
    SecretValue.hasCounter(fields) ? RemoteSecret(sorted: .object(SecretValue.steady(fields))) : nil
  }

  /// All fields as one JSON object.
  package var json: SecretBytes { JSONValue.object(fields).secretText(exponents: true) }

  /// The value for an entry of `data`. Without a property, it is the whole secret.
  package func value(_ reference: RemoteReference, _ budget: NameBudget = NameBudget()) throws(SyncFailure)
    -> SecretBytes
  {
    let value = try selected(reference, budget)
    return value.value.secretText(exponents: value.isField)
  }

  /// The values for `extract`: the fields of the secret, or of an object in the property. It can be JSON in a text.
  package func values(_ reference: RemoteReference, _ budget: NameBudget = NameBudget()) throws(SyncFailure)
    -> SecretData
  {
    var selected = try selected(reference, budget).value
    if let text = selected.stringValue, let parsed = try? JSONParser.parse(text) { selected = parsed }
    guard let object = selected.objectValue else {
      throw SyncFailure("\(reference.name) has no fields that could be extracted")
    }
    return RemoteSecret(fields: object).values
  }

  /// Each field as a value.
  var values: SecretData {
    var data = SecretData(minimumCapacity: fields.count)
    for member in fields.members { data[member.name] = member.value.secretText(exponents: false) }
    return data
  }

  /// Whether all tags are in the metadata.
  func has(_ tags: StringMap<String>) -> Bool {
    tags.allSatisfy { tag in fields[tag.key].map { $0.secretText(exponents: true) == SecretBytes(tag.value) } ?? false }
  }

  private func selected(_ reference: RemoteReference, _ budget: NameBudget) throws(SyncFailure) -> (
    value: JSONValue, isField: Bool
  ) {
    guard let property = reference.property else { return (.object(fields), false) }
    // A field of exactly this name comes first.
    if let field = fields[property] { return (field, true) }
    guard let value = try PropertyPath(property).value(in: .object(fields), budget) else {
      throw SyncFailure("the secret \"\(reference.key)\" has no field \"\(property)\"")
    }
    return (value, false)
  }
}

extension RemoteReference {
  /// For messages.
  package var name: String {
    property.map { "the field \"\($0)\" of the secret \"\(key)\"" } ?? "the secret \"\(key)\""
  }
}
