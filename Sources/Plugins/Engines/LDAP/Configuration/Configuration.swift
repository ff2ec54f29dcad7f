internal import DirectoryAccess
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

/// The stored settings of a mount.
struct Configuration: Sendable {
  static let key = "config"

  enum CredentialType: String, Sendable { case password, phrase }

  var directory = LDAPConfiguration()
  /// A password phrase is a longer password in RACF.
  var credentialType = CredentialType.password
  /// New static roles keep the account's password.
  var skipsImportRotation = false
  /// The length of passwords without a policy. 0 for the default.
  var passwordLength: Int64 = 0
  /// RFC 3339. Empty if the password of `binddn` was never rotated.
  var lastRotation = ""

  init() {}

  private var fields: JSONObject {
    var object: JSONObject = [
      "credential_type": .string(credentialType.rawValue),
      "skip_static_role_import_rotation": .bool(skipsImportRotation),
    ]
    if passwordLength > 0 { object["length"] = .int(passwordLength) }
    if !lastRotation.isEmpty { object[BindAccount.lastRotationMember] = .string(lastRotation) }
    return object
  }

  var responseFields: JSONObject {
    var object = directory.responseFields
    for member in fields.members { object[member.name] = member.value }
    return object.sorted
  }

  var bytes: [UInt8] {
    var record = directory.record
    for member in fields.members { record[member.name] = member.value }
    return JSONText(record).bytes
  }

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = (try? JSONParser.parse(bytes, limits: .unlimited))?.objectValue else {
      throw StoreError.damaged("the configuration cannot be read: write it again or restore a snapshot")
    }
    directory = LDAPConfiguration(record: record)
    credentialType = record["credential_type"]?.stringValue.flatMap { CredentialType(rawValue: $0) } ?? .password
    skipsImportRotation = record["skip_static_role_import_rotation"]?.boolValue ?? false
    passwordLength = record["length"]?.int64Value ?? 0
    lastRotation = record[BindAccount.lastRotationMember]?.stringValue ?? ""
  }
}
