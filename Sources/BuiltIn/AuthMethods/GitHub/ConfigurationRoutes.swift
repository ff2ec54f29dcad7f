internal import EngineAPI
internal import Primitives
internal import StorageAPI

extension GitHubMethod {
  static let configurationRoutes: [Route<GitHubMethod>] = [
    Route(
      "config", outbound: [.update], summary: "Configure the organization and the tokens",
      help: "A write changes only the fields that it contains.",
      [.update: { engine, call in try engine.configure(call) }]
    ).storing(one: \.storedConfiguration, [.read, .update])
  ]

  var storedConfiguration: StoredRecord<GitHubConfiguration> { StoredRecord(storage, "config") }

  private func configure(_ call: Call) throws -> Reply {
    let key = storedConfiguration.key
    let stored = try storage.get(key)
    var configuration = try stored.map { try GitHubConfiguration(encoded: $0.bytes) } ?? GitHubConfiguration()
    let previous = configuration
    try configuration.update(from: call)

    let isSame = configuration.organization == previous.organization && configuration.baseURL == previous.baseURL
    if !isSame, !call.has(GitHubConfiguration.idField) { configuration.organizationID = 0 }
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
    batch.put(key, configuration.encoded)
    batch.preconditions = [stored.map { .unchanged(key: key, since: $0.index) } ?? .absent(key: key)]
    _ = try storage.commit(batch)
    return .none
  }

  func forge(_ configuration: GitHubConfiguration) -> ForgeClient {
    ForgeClient(baseURL: configuration.baseURL, http: context.http)
  }
}
