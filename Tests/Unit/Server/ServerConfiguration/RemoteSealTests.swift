import Primitives
import Testing

@testable import ServerConfiguration

private func seals(_ text: String, _ environment: StringMap<String> = [:]) throws -> [SealStanza] {
  try read(completeConfiguration(text), environment).seals
}

private func awsKMS(_ text: String, _ environment: StringMap<String> = [:]) throws -> AWSKMSSealStanza {
  guard case .awsKMS(let stanza) = try seals(text, environment).first?.kind else {
    throw ConfigurationError(message: "not awskms")
  }
  return stanza
}

private func transit(_ text: String, _ environment: StringMap<String> = [:]) throws -> TransitSealStanza {
  guard case .transit(let stanza) = try seals(text, environment).first?.kind else {
    throw ConfigurationError(message: "not transit")
  }
  return stanza
}

@Suite struct RemoteSealTests {
  @Test func variablesOnlyCompleteSeveralStanzasOfOneType() throws {
    let text = """
      seal "awskms" {\n name = "a"\n kms_key_id = "arn:aws:kms:eu-west-1:1:key/a"\n}
      seal "awskms" {\n name = "b"\n kms_key_id = "alias/b"\n}
      """
    let read = try seals(text, ["AWS_REGION": "eu-west-2"])
    let arn = "arn:aws:kms:eu-west-1:1:key/a"
    #expect(read.first?.kind == .awsKMS(AWSKMSSealStanza(keyID: arn, region: "eu-west-1")))
    #expect(read.first?.overridden == .awsKMS(AWSKMSSealStanza(keyID: arn, region: "eu-west-2")))
    #expect(read.last?.kind == .awsKMS(AWSKMSSealStanza(keyID: "alias/b", region: "eu-west-2")))
    #expect(read.last?.overridden == nil)
  }

  @Test func aVariableStillReplacesAnInvalidValueOfSeveralStanzas() throws {
    let text = ["a", "b"].map {
      "seal \"azurekeyvault\" {\n name = \"\($0)\"\n vault_name = \"?\"\n key_name = \"k\"\n}"
    }
    let configuration = try read(
      completeConfiguration(text.joined(separator: "\n")), ["VAULT_AZUREKEYVAULT_VAULT_NAME": "shop"])
    #expect(configuration.seals.first?.kind == .azureKeyVault(AzureKeyVaultSealStanza(vaultName: "shop", keyName: "k")))
    #expect(configuration.warnings.filter { $0.contains("variables override") }.count == 2)
  }

  @Test func environmentOverridesTheKeyOfAWS() throws {
    let text = "seal \"awskms\" {\n kms_key_id = \"alias/a\"\n region = \"eu-west-1\"\n endpoint = \"http://a\"\n}"
    #expect(try awsKMS(text) == AWSKMSSealStanza(keyID: "alias/a", region: "eu-west-1", endpoint: "http://a"))
    let variables: StringMap<String> = [
      "VAULT_AWSKMS_SEAL_KEY_ID": "alias/b", "AWS_REGION": "eu-west-2", "AWS_KMS_ENDPOINT": "http://b",
    ]
    #expect(
      try awsKMS(text, variables) == AWSKMSSealStanza(keyID: "alias/b", region: "eu-west-2", endpoint: "http://b"))
  }

  @Test func regionComesFromTheKeysNameIfNothingElseHasOne() throws {
    let text = "seal \"awskms\" { kms_key_id = \"arn:aws:kms:eu-north-1:1:key/a\" }"
    #expect(try awsKMS(text).region == "eu-north-1")
    #expect(try awsKMS("seal \"awskms\" { kms_key_id = \"a\" }").region == nil)
  }

  @Test func emptySettingsAreNotSet() throws {
    let text = "seal \"awskms\" {\n kms_key_id = \"a\"\n region = \"\"\n endpoint = \"\"\n}"
    #expect(try awsKMS(text) == AWSKMSSealStanza(keyID: "a"))
    #expect(throws: ConfigurationError.self) { try awsKMS("seal \"awskms\" { kms_key_id = \"\" }") }
  }

  @Test func awsCanHaveAProfileAndARole() throws {
    let text = """
      seal "awskms" {
        kms_key_id = "a"
        shared_creds_filename = "/f"
        shared_creds_profile = "p"
        role_arn = "r"
        role_session_name = "s"
        web_identity_token_file = "/t"
      }
      """
    #expect(
      try awsKMS(text)
        == AWSKMSSealStanza(
          keyID: "a", credentialsFile: "/f", profile: "p", role: "r", sessionName: "s", tokenFile: "/t"))
    #expect(throws: ConfigurationError.self) { try awsKMS(text.replacing("role_arn = \"r\"", with: "")) }
  }

  @Test func variablesCanReplaceTheStanza() throws {
    let variables: StringMap<String> = ["VAULT_SEAL_TYPE": "awskms", "VAULT_AWSKMS_SEAL_KEY_ID": "a"]
    #expect(try awsKMS("", variables).keyID == "a")
    #expect(throws: ConfigurationError.self) { try seals("", ["VAULT_SEAL_TYPE": "awskms"]) }
  }

  /// VAULT_ADDR and VAULT_TOKEN are often those of commands.
  @Test func stanzaOfTransitKeepsItsConnection() throws {
    let text = """
      seal "transit" {
        address = "https://a"
        token = "t"
        key_name = "k"
        mount_path = "m/"
      }
      """
    let variables: StringMap<String> = [
      "VAULT_ADDR": "https://b", "VAULT_TOKEN": "u", "VAULT_TRANSIT_SEAL_KEY_NAME": "l", "VAULT_CACERT": "/ca",
      "VAULT_TRANSIT_SEAL_DISABLE_RENEWAL": "true",
    ]
    let stanza = try transit(text, variables)
    #expect(stanza.address == "https://a" && stanza.token == "t")
    #expect(stanza.keyName == "l" && stanza.mountPath == "m/")
    #expect(stanza.caFile == "/ca" && stanza.disableRenewal)
  }

  @Test func aTransitSealDoesNotTakeThePodsOwnAuthority() throws {
    let text = """
      managed_certificate {
        folder = "/tls"
        authority_secret = "ca"
      }
      seal "transit" {
        address = "https://a"
        token = "t"
        key_name = "k"
        mount_path = "m"
      }
      """
    #expect(try transit(text, ["VAULT_CACERT": "/tls/ca.crt"]).caFile == "")
    #expect(try transit(text, ["VAULT_CACERT": "/other/ca.crt"]).caFile == "/other/ca.crt")
  }

  @Test func sealsAreSortedByPriority() throws {
    func stanza(_ name: String, _ priority: String) -> String {
      "seal \"awskms\" {\n name = \"\(name)\"\n kms_key_id = \"a\"\n \(priority)\n}\n"
    }
    let text = stanza("a", "priority = 3") + stanza("b", "") + stanza("c", "priority = 2") + stanza("d", "priority = 1")
    #expect(try seals(text).map(\.name) == ["b", "d", "c", "a"])
  }
}

@Suite struct CloudAndHSMSealTests {
  private func kind(_ type: String, _ text: String, _ environment: StringMap<String> = [:]) throws -> SealStanza.Kind? {
    try seals("seal \"\(type)\" {\n\(text)\n}", environment).first?.kind
  }

  @Test func googleKeyHasFourNames() throws {
    let text = "project = \"p\"\n region = \"r\"\n key_ring = \"k\"\n crypto_key = \"c\"\n credentials = \"/key.json\""
    var expected = GCPCKMSSealStanza(project: "p", region: "r", keyRing: "k", key: "c", credentials: "/key.json")
    #expect(try kind("gcpckms", text) == .gcpCKMS(expected))
    #expect(try kind("gcpckms", text, ["GOOGLE_APPLICATION_CREDENTIALS": "/snapshots.json"]) == .gcpCKMS(expected))
    expected.key = "d"
    #expect(try kind("gcpckms", text, ["VAULT_GCPCKMS_SEAL_CRYPTO_KEY": "d"]) == .gcpCKMS(expected))
    #expect(throws: ConfigurationError.self) { try kind("gcpckms", "project = \"p\"") }
  }

  @Test func azureKeyVaultIsANameAndNotAnAddress() throws {
    let text = "vault_name = \"v\"\n key_name = \"k\"\n environment = \"AzureChinaCloud\""
    #expect(
      try kind("azurekeyvault", text)
        == .azureKeyVault(AzureKeyVaultSealStanza(vaultName: "v", keyName: "k", cloud: .china))
    )
    for wrong in [
      "vault_name = \"v.example.com/\"\n key_name = \"k\"", "vault_name = \"v\"", text + "\nclient_secret = \"s\"",
      "vault_name = \"v\"\n key_name = \"k\"\n environment = \"moon\"",
    ] {
      #expect(throws: ConfigurationError.self) { try kind("azurekeyvault", wrong) }
    }
  }

  @Test func hsmNeedsATokenAndAKey() throws {
    let text = "lib = \"/hsm.so\"\n pin = \"1\"\n slot = \"0x10\"\n key_label = \"k\"\n mechanism = \"0x1085\""
    var expected = PKCS11SealStanza(library: "/hsm.so", slot: 16, pin: "1", keyLabel: "k", mechanism: "4229")
    #expect(try kind("pkcs11", text) == .pkcs11(expected))
    expected.pin = "2"
    expected.keyID = [10]
    #expect(try kind("pkcs11", text, ["VAULT_HSM_PIN": "2", "VAULT_HSM_KEY_ID": "0x0a"]) == .pkcs11(expected))
    for wrong in [
      "", text + "\ntoken_label = \"t\"", "lib = \"/hsm.so\"\n pin = \"1\"\n slot = \"0\"",
      text + "\nkey_id = \"x\"", text + "\nrsa_oaep_hash = \"md5\"",
      "lib = \"/hsm.so\"\n pin = \"1\"\n key_label = \"k\"",
    ] {
      #expect(throws: ConfigurationError.self) { try kind("pkcs11", wrong) }
    }
  }
}
