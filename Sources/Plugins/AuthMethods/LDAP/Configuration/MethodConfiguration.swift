internal import DirectoryAccess
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI
internal import TokenParameters

/// The settings of a mount: those of the directory, and those of the tokens.
@dynamicMemberLookup
struct MethodConfiguration: Sendable {
  static let key = "config"
  private static let damaged = StoreError.damaged(
    "the configuration cannot be read: write it again or restore a snapshot")

  var directory = LDAPConfiguration()
  var token = TokenParameters()

  subscript<Value>(dynamicMember path: KeyPath<LDAPConfiguration, Value>) -> Value { directory[keyPath: path] }

  init() {}

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(bytes, limits: .unlimited).objectValue,
      let token = try? TokenParameters(record: record["token"])
    else { throw Self.damaged }
    self.token = token
    directory = LDAPConfiguration(record: record)
  }

  var encoded: [UInt8] {
    var record = directory.record
    record["token"] = .object(token.record)
    return JSONText(record).bytes
  }

  var responseFields: JSONObject {
    var object = directory.responseFields
    for member in token.responseFields.members { object[member.name] = member.value }
    return object.sorted
  }

  mutating func update(from call: Call) throws(EngineError) {
    try directory.update(from: call, rotationPath: "config/rotate-root")
    if directory.schema.isEmpty { directory.schema = LDAPConfiguration().schema }
    try directory.checkFilters(in: call)
    try token.update(from: call)
  }
}
