import EngineAPI
import JSONText
import Primitives
import Testing

@testable import DatabaseEngine

@Suite struct RoleTests {
  @Test func aRecordReadsBack() throws {
    var role = DatabaseRoleRecord(connection: "lab")
    role.creationStatements = ["a; b", "c"]
    role.revocationStatements = ["d"]
    role.rollbackStatements = ["e"]
    role.renewStatements = ["f"]
    role.defaultTTL = .seconds(90)
    role.maxTTL = .hours(2)
    let certificates = try ClientCertificateSettings([
      "key_type": "ec", "key_bits": "384", "signature_bits": "512", "ca_cert": "c", "ca_private_key": "k",
      "common_name_template": "t",
    ])
    for settings: GenerationSettings in [
      .password(policy: ""), .password(policy: "p"), .rsaPrivateKey(bits: 3072), .clientCertificate(certificates),
    ] {
      role.credential = settings
      #expect(try DatabaseRoleRecord(encoded: role.encoded) == role)
    }
    #expect((try? DatabaseRoleRecord(encoded: Array("[]".utf8))) == nil)
  }

  @Test func fieldsThatAreNotSentKeepTheirValues() throws {
    let m = try DynamicRoleMount()
    try m.call(.update, "roles/app", ["credential_config": ["password_policy": "p"], "renew_statements": ["R"]])
    try m.call(.update, "roles/app", ["max_ttl": "3h"])
    let data = try m.data(try m.call(.read, "roles/app"))
    #expect(data["max_ttl"] == 10800 && data["default_ttl"] == 3600)
    #expect(data["credential_config"] == ["password_policy": "p"] && data["renew_statements"] == ["R"])
  }

  @Test func dynamicAndStaticRolesShareTheirNames() throws {
    let m = try DynamicRoleMount()
    try m.storage.put(DatabaseMount.Folder.staticRoles + "taken", Array("{}".utf8))
    #expect(throws: EngineError.invalid("Role and Static Role names must be unique")) {
      try m.call(.update, "roles/taken", ["db_name": "lab"])
    }
  }

  @Test(
    arguments: [
      (
        ["credential_type": "rsa_private_key", "credential_config": ["key_bits": 1024]],
        "invalid key_bits: 1024"
      ),
      (["credential_type": "rsa_private_key", "credential_config": ["format": "der"]], "invalid format: der"),
      (["credential_type": "client_certificate"], "invalid key_type"),
      (
        ["credential_type": "client_certificate", "credential_config": ["key_type": "rsa", "key_bits": 1024]],
        "invalid key_bits: 1024"
      ),
      (
        ["credential_type": "client_certificate", "credential_config": ["key_type": "ec", "signature_bits": 1]],
        "invalid signature_bits: 1"
      ),
      (
        ["credential_type": "client_certificate", "credential_config": ["key_type": "ec", "ca_cert": "c"]],
        "missing required ca_private_key"
      ),
      (
        [
          "credential_type": "client_certificate",
          "credential_config": ["key_type": "ec", "ca_cert": "c", "ca_private_key": "k"],
        ], "ca_cert is not a certificate in PEM format"
      ),
    ] as [(JSONObject, String)])
  func invalidCredentialConfig(_ fields: JSONObject, _ reason: String) throws {
    let m = try DynamicRoleMount()
    var fields = fields
    fields["db_name"] = "lab"
    #expect(throws: EngineError.invalid("credential_config validation failed: " + reason)) {
      try m.call(.update, "roles/x", fields)
    }
  }

  @Test func theAuthoritysKeyIsNotReturned() throws {
    let settings = try ClientCertificateSettings(["key_type": "ed25519", "ca_cert": "c", "ca_private_key": "k"])
    let shown = GenerationSettings.clientCertificate(settings).shownConfig
    #expect(shown == ["key_type": "ed25519", "signature_bits": 256, "ca_cert": "c"])
    #expect(!"\(settings)".contains("k\""))
  }

  @Test func anUnsupportedCredentialType() throws {
    let m = try DynamicRoleMount()
    try m.call(.update, "roles/app", ["credential_type": "rsa_private_key"])
    #expect(throws: EngineError.invalid("unsupported credential_type: \"rsa_private_key\"")) {
      try m.call(.read, "creds/app")
    }
    #expect(try m.database.users.isEmpty && m.creations.isEmpty)
  }

  /// A write of such a role is refused, but a stored one must still be readable, so that it can be corrected.
  @Test func aStoredRoleWithoutAnAuthorityIsRead() throws {
    var role = DatabaseRoleRecord(connection: "lab")
    role.credential = .clientCertificate(try ClientCertificateSettings(["key_type": "ec"]))
    #expect(try DatabaseRoleRecord(encoded: role.encoded) == role)
  }
}
