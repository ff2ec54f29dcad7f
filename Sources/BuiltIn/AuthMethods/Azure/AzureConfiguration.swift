internal import EngineAPI
internal import Primitives

/// The tenant whose identities can log in.
struct AzureConfiguration: Record {
  static let key = "config"

  var tenantID = ""
  var resource = ""
  var environment = ""
  /// Not used. Clients such as Terraform expect to read it as they wrote it.
  var clientID = ""
  var account = AccountSettings()

  static let schema: RecordSchema<Self> = RecordSchema("the configuration") { config in
    // The ID becomes a part of an address. Names such as "common" would admit all tenants.
    config.field(\.tenantID, "tenant_id", "The ID of the tenant in Microsoft Entra ID.")
      .required("tenant_id is required").essential()
      .checked("tenant_id must be an ID such as 00000000-0000-0000-0000-000000000000") { $0.isEmpty || isUUID($0) }
    config.field(
      \.resource, "resource", "The audience of the tokens: the URL that clients pass when they ask Azure for a token."
    ).required("resource is required").essential()
    config.field(
      \.environment, "environment", "The cloud: AzurePublicCloud (default), AzureChinaCloud or AzureUSGovernmentCloud."
    ).essential()
    config.field(\.clientID, "client_id", "Ignored. The server verifies tokens without an account in Azure.")
    config.include(\.account)
  }

  private static func isUUID(_ text: String) -> Bool {
    let parts = text.utf8.split(separator: UInt8(ascii: "-"), omittingEmptySubsequences: false)
    return parts.map(\.count) == [8, 4, 4, 4, 12] && parts.allSatisfy { $0.allSatisfy { Hex.value($0) != nil } }
  }
}

extension AzureMethod {
  static let configurationRoutes: [Route<AzureMethod>] = [
    Route(
      "config", fields: [Field.string("client_secret", "Ignored.", secret: true).description],
      summary: "Configure the tenant whose identities can log in",
      help: "A write changes only the fields that it contains, but resets the retry settings and root_password_ttl."
    ).storing(one: \.configuration) { engine, configuration, _ in
      if engine.authority(configuration.environment, configuration.tenantID) == nil {
        throw EngineError.invalid("no cloud configuration matching the name \"\(configuration.environment)\"")
      }
      return .none
    }
  ]
}
