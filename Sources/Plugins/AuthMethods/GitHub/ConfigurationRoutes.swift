internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI
internal import TokenParameters

extension GitHubMethod {
  private static let organization = Field.string("organization", "The organization to which users must belong.")
  private static let organizationID = Field.int(
    "organization_id", "The identifier of the organization. Without it, the server asks the forge.")
  private static let baseURL = Field.string(
    "base_url", "The address of the API, for example https://git.example.com/api/v1/. GitHub's by default."
  ).asFreeText

  static let configurationRoutes: [Route<GitHubMethod>] = [
    Route(
      "config", outbound: [.update],
      fields: [organization.description, organizationID.description, baseURL.description] + TokenFields.all
        + TokenFields.legacy(GitHubConfiguration.legacyNames),
      summary: "Configure the organization and the tokens", help: "A write changes only the fields that it contains.",
      [
        .read: { engine, _ in
          guard let configuration = try engine.configuration() else { return .none }
          return .data(configuration.responseFields)
        },
        .update: { engine, call in try engine.configure(call) },
      ])
  ]

  /// Nil if nothing is stored.
  func configuration() throws -> GitHubConfiguration? {
    try storage.get(GitHubConfiguration.key).map { try GitHubConfiguration($0.bytes) }
  }

  private func configure(_ call: Call) throws -> Reply {
    let stored = try storage.get(GitHubConfiguration.key)
    var configuration = try stored.map { try GitHubConfiguration($0.bytes) } ?? GitHubConfiguration()
    let previous = configuration
    if let name = try call[Self.organization] { configuration.organization = name }
    if configuration.organization.isEmpty { throw EngineError.invalid("organization is a required parameter") }
    if let url = try call[Self.baseURL] {
      configuration.baseURL = url.isEmpty || url.hasSuffix("/") ? url : url + "/"
      guard url.isEmpty || ForgeClient.isValid(configuration.baseURL) else {
        throw EngineError.invalid("error parsing given base_url: it must begin with https:// or http://")
      }
    }
    try configuration.token.update(from: call, legacyNames: GitHubConfiguration.legacyNames)

    let isSame =
      configuration.organization == previous.organization && configuration.baseURL == previous.baseURL
    configuration.organizationID = try call[Self.organizationID] ?? (isSame ? previous.organizationID : 0)
    if configuration.organizationID == 0 {
      do throws(ForgeError) {
        configuration.organizationID = try forge(configuration).organizationID(configuration.organization)
      } catch {
        throw EngineError.invalid(
          "unable to fetch the organization_id, you must manually set it in the config: \(error.description)")
      }
    }
    // The forge took time to respond, so another request may have changed the configuration.
    var batch = WriteBatch()
    batch.put(GitHubConfiguration.key, configuration.encoded)
    batch.preconditions = [
      stored.map { .unchanged(key: GitHubConfiguration.key, since: $0.index) } ?? .absent(key: GitHubConfiguration.key)
    ]
    _ = try storage.commit(batch)
    return .none
  }

  func forge(_ configuration: GitHubConfiguration) -> ForgeClient {
    ForgeClient(baseURL: configuration.baseURL, http: context.http)
  }
}
