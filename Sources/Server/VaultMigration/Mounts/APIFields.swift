internal import JSONText
internal import Primitives
internal import VaultData
internal import VaultRecords

/// Turns stored settings of a Vault into the fields of an API request.
struct APIFields {
  private let record: JSONObject
  private(set) var fields: JSONObject = [:]

  init(_ record: JSONObject) { self.record = record }

  /// Copies fields that have the same value in the API. Null means that a field is not set.
  mutating func copy(_ names: String...) { for name in names { copy(name, as: name) } }

  mutating func copy(_ name: String, as newName: String) {
    if let value = record[name], !value.isNull {
      fields[newName] = newName.hasSuffix("bound_cidrs") ? value.vaultAddresses : value
    }
  }

  /// Vault converts the names that old versions have stored only when it reads the record. They count if the field has
  /// no value yet.
  mutating func copyOlder(_ names: String..., as newName: String) {
    for name in names where fields[newName].map({ Self.isEmpty($0) || $0 == "0s" }) ?? true {
      if let value = record[name], !Self.isEmpty(value) { fields[newName] = value }
    }
  }

  /// Copies all fields except these.
  mutating func copyAll(except names: StringSet) {
    for member in record.members where !names.contains(member.name) { copy(member.name) }
  }

  /// Vault stores durations in nanoseconds, which the API does not take.
  mutating func copyDurations(_ names: String...) { for name in names { copyDuration(name, as: name) } }

  mutating func copyDuration(_ name: String, as newName: String) {
    // The API refuses what is not a duration.
    guard let nanoseconds = record[name]?.int64Value else { return copy(name, as: newName) }
    fields[newName] = .string(
      nanoseconds % 1_000_000_000 == 0 ? "\(nanoseconds / 1_000_000_000)s" : "\(nanoseconds)ns")
  }

  mutating func set(_ name: String, _ value: JSONValue) { fields[name] = value }

  /// The settings for tokens that all auth methods share.
  /// - Parameter older: the names of the same settings in records that an old version has written, by the name in the
  ///   API. They count where the newer ones are empty. Where both are the same, reads show both names.
  mutating func copyTokenSettings(older: [(stored: String, api: String)] = []) {
    copy("token_policies", "token_num_uses", "token_no_default_policy", "token_bound_cidrs", "alias_metadata")
    copyDurations("token_ttl", "token_max_ttl", "token_explicit_max_ttl", "token_period")
    if let type = record["token_type"]?.int64Value, type != 0 {
      fields["token_type"] = .string(TokenTypeName.of(.int(type)))
    }
    for (stored, api) in older {
      guard let value = record[stored], !Self.isEmpty(value) else { continue }
      if record["token_" + api].map(Self.isEmpty) ?? true {
        fields["token_" + api] = nil
      } else if record["token_" + api] != value {
        continue
      }
      if api.hasSuffix("ttl") || api == "period" { copyDuration(stored, as: api) } else { copy(stored, as: api) }
    }
  }

  /// The settings of an LDAP directory, which the auth method and the secrets engine share.
  mutating func copyDirectorySettings(except others: StringSet) {
    let renamed = [
      ("CaseSensitiveNames", "case_sensitive_names"), ("ClientTLSCert", "client_tls_cert"),
      ("ClientTLSKey", "client_tls_key"), ("EnableSamaccountnameLogin", "enable_samaccountname_login"),
    ]
    copyAll(
      except: others.union(renamed.map(\.0)).union([
        "rotation_schedule", "rotation_window", "rotation_period", "rotation_policy", "use_pre111_group_cn_behavior",
      ]))
    for (stored, api) in renamed { copy(stored, as: api) }
    if record["use_pre111_group_cn_behavior"] == true { set("use_pre111_group_cn_behavior", true) }
  }

  static func isEmpty(_ value: JSONValue) -> Bool {
    value.isNull || value == 0 || value == "" || value == false || value.objectValue?.isEmpty == true
      || value.arrayValue?.isEmpty == true
  }
}
