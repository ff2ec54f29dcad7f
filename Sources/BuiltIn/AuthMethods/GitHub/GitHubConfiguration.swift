internal import EngineAPI
internal import Primitives
internal import TokenParameters

/// The settings of a mount.
struct GitHubConfiguration: Record {
  static let idField: Field<Int64> = .int(
    "organization_id", "The identifier of the organization. Without it, the server asks the forge.")

  var organization = ""
  /// Names can change hands, so the identifier decides.
  var organizationID: Int64 = 0
  /// The address of the API. Empty for GitHub's own.
  var baseURL = ""
  var token = TokenParameters()

  static let schema: RecordSchema<GitHubConfiguration> = RecordSchema("the configuration") { config in
    config.field(\.organization, "organization", "The organization to which users must belong.")
      .required("organization is a required parameter").essential()
    config.field(\.organizationID, idField).essential()
    config.field(
      \.baseURL, "base_url", "The address of the API, for example https://git.example.com/api/v1/. GitHub's by default."
    )
    .freeText().essential()
    .adjusted { $0.isEmpty || $0.hasSuffix("/") ? $0 : $0 + "/" }
    .checked("error parsing given base_url: it must begin with https:// or http://") {
      $0.isEmpty || ForgeClient.isValid($0)
    }
    config.include(\.token, TokenParameters.schema(legacyNames: [.ttl, .maxTTL]), storedAs: "token")
  }
}
