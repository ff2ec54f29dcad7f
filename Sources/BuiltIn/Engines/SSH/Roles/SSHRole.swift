internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

/// The stored record of a role.
enum SSHRole {
  case certificate(CertificateRole)
  case password(PasswordRole)

  static let damaged = StoreError.damaged("the record of an SSH role cannot be read: restore a snapshot")

  static let nameField: FieldDescription = Field.string("role", "The name of the role.").description
  private static let keyType: Field<String> = .string(
    "key_type", "ca for certificates, otp for one-time passwords.", required: true)

  /// Those of both types, each once.
  static var fields: [FieldDescription] {
    var names: StringSet = []
    let all: [FieldDescription] = [nameField, keyType.description] + PasswordRole.fields + CertificateRole.fields
    return all.filter { names.insert($0.name).inserted }
  }

  init(from call: Call) throws {
    switch try call.required(Self.keyType, "missing key type") {
    case "ca": self = .certificate(try CertificateRole(from: call))
    case "otp": self = .password(try PasswordRole(from: call))
    case "dynamic": throw EngineError.invalid("dynamic key type roles are no longer supported")
    default: throw EngineError.invalid("invalid key type")
    }
  }

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(bytes, limits: .unlimited).objectValue else { throw Self.damaged }
    switch record["key_type"]?.stringValue {
    case "ca": self = .certificate(try CertificateRole(storedFields: record))
    case "otp": self = .password(try PasswordRole(storedFields: record))
    default: throw Self.damaged
    }
  }

  /// The `key_type`.
  var kind: String {
    switch self {
    case .certificate: "ca"
    case .password: "otp"
    }
  }

  var responseFields: JSONObject { withKind(record.responseFields) }
  var encoded: [UInt8] { JSONText(withKind(record.storedFields)).bytes }

  private var record: any Record {
    switch self {
    case .certificate(let role): role
    case .password(let role): role
    }
  }

  private func withKind(_ fields: JSONObject) -> JSONObject {
    JSONObject(members: fields.members + [JSONObject.Member(name: "key_type", value: .string(kind))]).sorted
  }
}
