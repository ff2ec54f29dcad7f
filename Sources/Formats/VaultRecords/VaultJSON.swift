package import JSONText
package import Primitives

/// How Vault writes values in JSON.
package enum VaultJSON {
  package static func parse(_ value: [UInt8], _ path: String) throws(VaultDataError) -> JSONValue {
    guard let json = try? JSONParser.parse(value, limits: .unlimited) else {
      throw .damaged("the entry \(path) is damaged: it is not JSON")
    }
    return json
  }

  /// A time. The year 1 means never.
  package static func time(_ text: String) -> Timestamp? {
    text.hasPrefix("0001-") ? nil : Timestamp(rfc3339: text)
  }
}

extension JSONValue {
  package var vaultTime: Timestamp? { stringValue.flatMap { VaultJSON.time($0) } }
  /// Durations are whole nanoseconds.
  package var vaultSpan: TimeSpan { TimeSpan(nanoseconds: int64Value ?? 0) }
  package var strings: [String] { arrayValue?.compactMap(\.stringValue) ?? [] }
  /// Bound addresses, without the ports that Vault stores with them and ignores.
  package var vaultAddresses: JSONValue {
    if let items = arrayValue { return .array(items.map(\.vaultAddresses)) }
    guard let text = stringValue, AddressBlock(text) == nil, let parts = HostAndPort(text),
      AddressBlock(parts.host) != nil
    else { return self }
    return .string(parts.host)
  }

  /// Nil for null.
  package var stringMap: StringMap<String>? {
    guard let object = objectValue else { return nil }
    return StringMap(
      object.members.map { ($0.name, $0.value.stringValue ?? "") }, uniquingKeysWith: { _, last in last })
  }
}

extension JSONObject {
  /// Refuses a limit of a token or role that has another type than Vault writes. Its default would lift it.
  package func checkVaultLimits(of path: String) throws(VaultDataError) {
    for member in members where !member.value.isNull {
      let name = member.name
      let value = member.value
      let isRight: Bool =
        if ["cidrs", "allowed_policies", "policies_glob", "entity_aliases"].contains(where: name.hasSuffix)
          || name == "policies"
        {
          value.arrayValue?.allSatisfy { $0.stringValue != nil } == true
        } else if ["ttl", "period", "num_uses"].contains(where: name.hasSuffix) {
          value.int64Value != nil
        } else {
          !["renewable", "no_identity_policies", "token_no_default_policy"].contains(name) || value.boolValue != nil
        }
      if !isRight { throw .damaged("\(path) is damaged: \(name) has the wrong type") }
    }
  }

  /// A list of texts. Records of old versions have a single text with another name instead. Nil if a part of the list
  /// is not a text: to skip it could lift a restriction.
  package func vaultTexts(_ name: String, older: String) -> [String]? {
    if let value = self[name], !value.isNull, value.arrayValue?.isEmpty != true {
      guard let values = value.arrayValue, values.allSatisfy({ $0.stringValue != nil }) else { return nil }
      return values.compactMap(\.stringValue)
    }
    let single = self[older]?.stringValue ?? ""
    return single.isEmpty ? [] : [single]
  }
}
