internal import Primitives

/// `seal "gcpckms"`: a key of Google Cloud KMS.
package struct GCPCKMSSealStanza: Sendable, Equatable {
  package var project: String
  package var region: String
  package var keyRing: String
  package var key: String
  /// The path of a file with credentials, or its content. Empty if the machine or the pod has an account.
  /// Never log it.
  package var credentials = ""
  /// Nil for the address of Google Cloud.
  package var endpoint: String?
}

/// `seal "azurekeyvault"`: a key in Azure Key Vault.
package struct AzureKeyVaultSealStanza: Sendable, Equatable {
  /// The parts of Azure that have their own addresses.
  package enum Cloud: String, Sendable, CaseIterable {
    case publicCloud = "AZUREPUBLICCLOUD"
    case china = "AZURECHINACLOUD"
    case usGovernment = "AZUREUSGOVERNMENTCLOUD"
  }

  package var vaultName: String
  package var keyName: String
  package var cloud = Cloud.publicCloud
  /// The domain of key vaults; nil for that of the cloud.
  package var resource: String?
  /// The application that may use the key. Empty for the identity of the machine or the pod.
  package var tenantID = ""
  package var clientID = ""
  /// Never log it.
  package var clientSecret = ""
  /// Nil for the address that follows from the names.
  package var endpoint: String?
}

extension RemoteSealReader {
  func gcpCKMS(_ stanza: Stanza) throws(ConfigurationError) -> GCPCKMSSealStanza {
    let keys = Self.gcpCKMSKeys
    var seal = GCPCKMSSealStanza(
      project: try required(stanza, "project", "GOOGLE_PROJECT", keys),
      region: try required(stanza, "region", "GOOGLE_REGION", keys),
      keyRing: try required(stanza, "key_ring", "VAULT_GCPCKMS_SEAL_KEY_RING", keys),
      key: try required(stanza, "crypto_key", "VAULT_GCPCKMS_SEAL_CRYPTO_KEY", keys))
    seal.credentials =
      try overridden(stanza, "credentials", "GOOGLE_CREDENTIALS") ?? variable("GOOGLE_APPLICATION_CREDENTIALS") ?? ""
    seal.endpoint = try endpoint(stanza)
    return seal
  }

  func azureKeyVault(_ stanza: Stanza) throws(ConfigurationError) -> AzureKeyVaultSealStanza {
    let keys = Self.azureKeyVaultKeys
    var seal = AzureKeyVaultSealStanza(
      vaultName: try required(stanza, "vault_name", "VAULT_AZUREKEYVAULT_VAULT_NAME", keys),
      keyName: try required(stanza, "key_name", "VAULT_AZUREKEYVAULT_KEY_NAME", keys))
    if !seal.vaultName.utf8.allSatisfy(Self.isNameByte) {
      throw stanza.error("\"vault_name\" must be a name of letters, digits and hyphens, not a URL", at: "vault_name")
    }
    if let name = try overridden(stanza, "environment", "AZURE_ENVIRONMENT") {
      guard let cloud = AzureKeyVaultSealStanza.Cloud(rawValue: name.uppercased()) else {
        let names = AzureKeyVaultSealStanza.Cloud.allCases.map(\.rawValue).joined(separator: ", ")
        throw stanza.error("\"environment\" must be one of \(names)", at: "environment")
      }
      seal.cloud = cloud
    }
    seal.resource = try overridden(stanza, "resource", "AZURE_AD_RESOURCE")
    seal.tenantID = try overridden(stanza, "tenant_id", "AZURE_TENANT_ID") ?? ""
    seal.clientID = try overridden(stanza, "client_id", "AZURE_CLIENT_ID") ?? ""
    seal.clientSecret = try overridden(stanza, "client_secret", "AZURE_CLIENT_SECRET") ?? ""
    if !seal.clientSecret.isEmpty && (seal.tenantID.isEmpty || seal.clientID.isEmpty) {
      throw stanza.error("\"client_secret\" needs \"tenant_id\" and \"client_id\"", at: "client_secret")
    }
    seal.endpoint = try endpoint(stanza)
    return seal
  }

  /// The name becomes a part of the host that gets an access token.
  private static func isNameByte(_ byte: UInt8) -> Bool { byte.isASCIIAlphanumeric || byte == UInt8(ascii: "-") }

  private func endpoint(_ stanza: Stanza) throws(ConfigurationError) -> String? {
    guard let url = try text(stanza, "endpoint") else { return nil }
    guard ParsedURL(url).isHTTP else {
      throw stanza.error("\"endpoint\" must begin with https:// or http://", at: "endpoint")
    }
    return url.hasSuffix("/") ? String(url.dropLast()) : url
  }

  static let gcpCKMSKeys = keySupport(
    used: SealReader.automaticKeys,
    [
      "project": "The project of the key ring. Required. Variable: `GOOGLE_PROJECT`.",
      "region": "The location of the key ring. Required. Variable: `GOOGLE_REGION`.",
      "key_ring": "The name of the key ring. Required. Variable: `VAULT_GCPCKMS_SEAL_KEY_RING`.",
      "crypto_key": "The name of the key. Required. Variable: `VAULT_GCPCKMS_SEAL_CRYPTO_KEY`.",
      "credentials": """
      A file with credentials, or its content. Default: `GOOGLE_APPLICATION_CREDENTIALS`, or the account of the pod \
      or the machine. Variable: `GOOGLE_CREDENTIALS`.
      """,
      "endpoint": "The URL of Cloud KMS. Default: that of Google Cloud.",
    ],
    withoutEffect: [("the name in the request is always that of Coffer", ["user_agent"])])
  static let azureKeyVaultKeys = keySupport(
    used: SealReader.automaticKeys,
    [
      "vault_name": "The name of the key vault. Required. Variable: `VAULT_AZUREKEYVAULT_VAULT_NAME`.",
      "key_name": "The name of the key. Required. Variable: `VAULT_AZUREKEYVAULT_KEY_NAME`.",
      "environment": """
      `AZUREPUBLICCLOUD`, `AZURECHINACLOUD` or `AZUREUSGOVERNMENTCLOUD`. Default: the first. Variable: \
      `AZURE_ENVIRONMENT`.
      """,
      "resource": "The domain of key vaults. Default: that of `environment`. Variable: `AZURE_AD_RESOURCE`.",
      "tenant_id": "The tenant of the application that may use the key. Variable: `AZURE_TENANT_ID`.",
      "client_id": "The ID of that application. Variable: `AZURE_CLIENT_ID`.",
      "client_secret": "Its secret. Default: the identity of the pod or the machine. Variable: `AZURE_CLIENT_SECRET`.",
      "endpoint": "The URL of the key vault. Default: the one that follows from its name.",
    ])
}
