internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI
internal import TokenParameters

/// The settings of a mount.
struct GitHubConfiguration {
  static let key = "config"
  static let damaged = StoreError.damaged("the configuration cannot be read: write it again or restore a snapshot")
  static let legacyNames: TokenParameters.LegacyFieldNames = [.ttl, .maxTTL]

  /// The name of the organization to which users must belong.
  var organization = ""
  /// Names can change hands, so the identifier decides.
  var organizationID: Int64 = 0
  /// The address of the API. Empty for GitHub's own.
  var baseURL = ""
  var token = TokenParameters()

  init() {}

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(bytes, limits: .unlimited),
      let organization = record["organization"]?.stringValue, let id = record["organization_id"]?.int64Value,
      let baseURL = record["base_url"]?.stringValue, let token = try? TokenParameters(record: record["token"])
    else { throw Self.damaged }
    self.organization = organization
    organizationID = id
    self.baseURL = baseURL
    self.token = token
  }

  var encoded: [UInt8] {
    var record = ownFields
    record["token"] = .object(token.record)
    return JSONText(record).bytes
  }

  private var ownFields: JSONObject {
    ["organization": .string(organization), "organization_id": .int(organizationID), "base_url": .string(baseURL)]
  }

  var responseFields: JSONObject {
    var object = ownFields
    for member in token.responseFields.members { object[member.name] = member.value }
    return object.sorted
  }
}
