internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

/// The tenant whose identities can log in.
struct AzureConfiguration: Sendable {
  static let key = "config"
  static let damaged = StoreError.damaged("the configuration cannot be read: write it again or restore a snapshot")

  var tenantID = ""
  /// The audience of the tokens.
  var resource = ""
  var environment = ""
  /// Not used. Clients such as Terraform expect to read it as they wrote it.
  var clientID = ""
  var account = AccountSettings()

  init() {}

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(bytes, limits: .unlimited),
      let tenantID = record["tenant_id"]?.stringValue,
      let resource = record["resource"]?.stringValue, let environment = record["environment"]?.stringValue,
      let clientID = record["client_id"]?.stringValue
    else { throw Self.damaged }
    self.tenantID = tenantID
    self.resource = resource
    self.environment = environment
    self.clientID = clientID
    account = AccountSettings(record)
  }

  /// The stored record and the response to a read.
  var fields: JSONObject {
    account.added(to: [
      "client_id": .string(clientID), "environment": .string(environment), "resource": .string(resource),
      "tenant_id": .string(tenantID),
    ])
  }
}

private enum Fields {
  static let tenantID = Field.string("tenant_id", "The ID of the tenant in Microsoft Entra ID.")
  static let resource = Field.string(
    "resource", "The audience of the tokens: the URL that clients pass when they ask Azure for a token.")
  static let environment = Field.string(
    "environment", "The cloud: AzurePublicCloud (default), AzureChinaCloud or AzureUSGovernmentCloud.")
  static let clientID = Field.string("client_id", "Ignored. The server verifies tokens without an account in Azure.")
  static let clientSecret = Field.string("client_secret", "Ignored.", secret: true)
  static let all =
    [tenantID, resource, environment, clientID, clientSecret].map(\.description) + AccountSettings.fields
}

extension AzureMethod {
  static let configurationRoutes: [Route<AzureMethod>] = [
    Route(
      "config", fields: Fields.all, summary: "Configure the tenant whose identities can log in",
      help: "A write changes only the fields that it contains, but resets the retry settings and root_password_ttl.",
      exists: { engine, _ in try engine.storage.get(AzureConfiguration.key) != nil },
      [
        .read: { engine, _ in
          guard let stored = try engine.storage.get(AzureConfiguration.key) else { return .none }
          return .data(try AzureConfiguration(stored.bytes).fields)
        },
        .update: { engine, call in try engine.configure(call) },
        .delete: { engine, _ in
          try engine.storage.delete(AzureConfiguration.key)
          return .none
        },
      ])
  ]

  private func configure(_ call: Call) throws -> Reply {
    try storage.transaction { transaction in
      var configuration =
        try transaction.get(AzureConfiguration.key).map { try AzureConfiguration($0) } ?? AzureConfiguration()
      if let value = try call[Fields.tenantID] { configuration.tenantID = value }
      if let value = try call[Fields.resource] { configuration.resource = value }
      if let value = try call[Fields.environment] { configuration.environment = value }
      if let value = try call[Fields.clientID] { configuration.clientID = value }
      try configuration.account.update(from: call)
      if configuration.tenantID.isEmpty { throw EngineError.invalid("tenant_id is required") }
      if configuration.resource.isEmpty { throw EngineError.invalid("resource is required") }
      // The ID becomes a part of an address. Names such as "common" would admit all tenants.
      guard Self.isUUID(configuration.tenantID) else {
        throw EngineError.invalid("tenant_id must be an ID such as 00000000-0000-0000-0000-000000000000")
      }
      if authority(configuration.environment, configuration.tenantID) == nil {
        throw EngineError.invalid("no cloud configuration matching the name \"\(configuration.environment)\"")
      }
      transaction.put(AzureConfiguration.key, JSONText(configuration.fields).bytes)
    }
    return .none
  }

  private static func isUUID(_ text: String) -> Bool {
    let parts = text.utf8.split(separator: UInt8(ascii: "-"), omittingEmptySubsequences: false)
    return parts.map(\.count) == [8, 4, 4, 4, 12] && parts.allSatisfy { $0.allSatisfy { Hex.value($0) != nil } }
  }
}
