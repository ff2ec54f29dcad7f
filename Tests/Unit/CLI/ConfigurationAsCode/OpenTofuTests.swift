import JSONText
import Primitives
import Testing

@testable import ConfigurationAsCode

@Suite struct OpenTofuTests {
  @Test func namesTheMembersFromAbove() throws {
    let members: JSONObject = ["member_groups": ["../staff"], "member_entities": ["../ann"]]
    let group = ConfigurationObject(try #require(ObjectKinds.named("group")), name: "admins", fields: members)
    let (files, omitted) = OpenTofuFiles.files([group])
    #expect(omitted.count == 2 && omitted[0].hasPrefix(#"the member "../staff" of group "admins""#))
    #expect(!files[0].text.contains("../"))
  }

  @Test func writesResourcesWithTheirImports() throws {
    let mount = try #require(ObjectKinds.named("mount"))
    let user = try #require(ObjectKinds.named("userpass_user"))
    let (files, omitted) = OpenTofuFiles.files([
      ConfigurationObject(
        mount, name: "team/kv",
        fields: [
          "type": "kv", "options": ["version": "2"], "description": "${a} %{b}", "max_lease_ttl": 3600,
        ]),
      ConfigurationObject(user, mount: "userpass", name: "ann", fields: [:]),
    ])
    #expect(omitted == ["userpass_user \"userpass\" \"ann\""])
    #expect(
      files.map(\.path) == ["vault.tf", "imports.tf"])
    #expect(files[1].text == "import {\n  to = vault_mount.team_kv\n  id = \"team/kv\"\n}\n")
    #expect(
      files[0].text == """
        resource "vault_mount" "team_kv" {
          path = "team/kv"
          type = "kv"
          description = "$${a} %%{b}"
          options = { "version" = "2" }
          max_lease_ttl_seconds = 3600
        }

        """)
  }

  /// The imports and the resources as one text.
  private func module(_ objects: [ConfigurationObject]) -> (file: SourceFile, omitted: [String]) {
    let (files, omitted) = OpenTofuFiles.files(objects)
    return (SourceFile(path: "all.tf", text: files.reversed().map(\.text).joined(separator: "\n")), omitted)
  }

  private func attributes(_ kind: String, _ fields: JSONObject) throws -> [String] {
    let kind = try #require(ObjectKinds.named(kind))
    let (file, _) = module([ConfigurationObject(kind, mount: "m", name: "n", fields: fields)])
    return file.text.lines.filter { $0.hasPrefix("  ") && $0.contains(" = ") }.map { $0.trimmingWhitespace() }
  }

  /// Otherwise, the first plan after the import would change the objects.
  @Test func writesValuesExactlyAsTheServerHasThem() throws {
    #expect(try attributes("policy", ["policy": "path \"a\" {}\n"]).last == #"policy = "path \"a\" {}\n""#)
    #expect(
      try attributes("mount", ["type": "kv", "options": ["version": "1"], "audit_non_hmac_request_keys": ["b", "a"]])
        .suffix(2) == [#"options = { "version" = "1" }"#, #"audit_non_hmac_request_keys = ["b", "a"]"#])
    #expect(
      try attributes("jwt_role", ["bound_claims": ["ref": ["y", "x"], "protected": true]]).last
        == #"bound_claims = { "protected" = "true", "ref" = "y,x" }"#)
  }

  private func object(
    _ kind: String, mount: String = "", name: String = "", _ fields: JSONObject = [:]
  ) throws -> ConfigurationObject {
    ConfigurationObject(try #require(ObjectKinds.named(kind)), mount: mount, name: name, fields: fields)
  }

  @Test func writesAnAuthMethodAndItsConfigurationAsOneResourceIfTheProviderDoes() throws {
    let (file, omitted) = module([
      try object("auth_method", name: "sso", ["type": "oidc", "max_lease_ttl": 7200, "user_lockout_threshold": 3]),
      try object("jwt_config", mount: "sso", ["oidc_client_id": "coffer"]),
    ])
    #expect(omitted == [#"user_lockout_threshold of auth_method "sso""#])
    #expect(
      file.text == """
        import {
          to = vault_jwt_auth_backend.sso
          id = "sso"
        }

        variable "sso_oidc_client_secret" {
          type = string
          sensitive = true
        }

        resource "vault_jwt_auth_backend" "sso" {
          path = "sso"
          oidc_client_id = "coffer"
          oidc_client_secret = var.sso_oidc_client_secret
          type = "oidc"
          tune {
            max_lease_ttl = "2h"
          }
          lifecycle {
            ignore_changes = [description, disable_remount, tune[0].default_lease_ttl, tune[0].listing_visibility, tune[0].token_type]
          }
        }

        """)
  }

  /// After `rotate-root`, the password of the variable is an old one.
  @Test func sendsThePasswordOfADatabaseOnlyToANewConnection() throws {
    let fields: JSONObject = [
      "plugin_name": "mysql-rds-database-plugin", "connection_url": "{{username}}:{{password}}@tcp(db)/",
      "username": "coffer", "allowed_roles": ["*"], "tls_server_name": "db",
    ]
    let (file, omitted) = module([try object("database_connection", mount: "db", name: "main", fields)])
    #expect(omitted == [#"tls_server_name of database_connection "db" "main""#])
    #expect(file.text.contains(#"id = "db/config/main""#) && file.text.contains("default = null"))
    #expect(
      file.text.hasSuffix(
        """
          allowed_roles = ["*"]
          mysql_rds {
            connection_url = "{{username}}:{{password}}@tcp(db)/"
            username = "coffer"
            password = var.db_main_password
            max_open_connections = 0
          }
          lifecycle {
            ignore_changes = [verify_connection, mysql_rds[0].password]
          }
        }

        """))
  }

  @Test func groupsReferToTheirMembersAndAuthMethods() throws {
    var all = try object("group", name: "all", ["member_groups": ["sso"], "member_entities": ["ann"]])
    var sso = try object("group", name: "sso", ["type": "external", "alias": "staff", "alias_auth_method": "ldap"])
    (all.id, sso.id, sso.aliasID) = ("1", "2", "3")
    let methods = [
      try object("auth_method", name: "ldap", ["type": "ldap"]), try object("ldap_config", mount: "ldap", ["url": "u"]),
    ]
    let (file, omitted) = module([all, sso] + methods)
    #expect(omitted.isEmpty && !file.text.contains("vault_auth_backend"))
    for text in [
      "to = vault_identity_group.all\n  id = \"1\"", "to = vault_identity_group_alias.sso\n  id = \"3\"",
      "member_group_ids = [vault_identity_group.sso.id]", "member_entity_ids = [data.vault_identity_entity.ann.id]",
      "mount_accessor = vault_ldap_auth_backend.ldap.accessor", #"entity_name = "ann""#,
    ] {
      #expect(file.text.contains(text), "\(file.text)")
    }
  }

  /// On an empty server, OpenTofu would otherwise create all at the same time.
  @Test func resourcesWaitForWhatTheyNeed() throws {
    let (file, _) = module([
      try object("mount", name: "db", ["type": "database"]),
      try object("database_connection", mount: "db", name: "main", ["plugin_name": "postgresql-database-plugin"]),
      try object("database_role", mount: "db", name: "app", ["db_name": "main"]),
      try object("auth_method", name: "ci", ["type": "jwt"]), try object("jwt_config", mount: "ci"),
      try object("jwt_role", mount: "ci", name: "job"),
      try object("rate_limit", name: "jobs", ["path": "auth/ci/", "role": "job"]),
    ])
    #expect(
      file.text.lines.filter { $0.contains("depends_on") } == [
        "  depends_on = [vault_jwt_auth_backend.ci, vault_jwt_auth_backend_role.ci_job]",
        "  depends_on = [vault_jwt_auth_backend.ci]", "  depends_on = [vault_mount.db]",
        "  depends_on = [vault_database_secret_backend_connection.db_main, vault_mount.db]",
      ])
  }

  @Test func leavesOutWhatTheProviderWouldMisread() throws {
    let redis: JSONObject = ["plugin_name": "redis-database-plugin", "port": "6379"]
    let (file, omitted) = module([
      try object("jwt_role", mount: "jwt", name: "a", ["bound_claims": ["dn": "cn=a,ou=b"]]),
      try object("database_connection", mount: "db", name: "cache", redis),
      try object("ldap_secrets_static_role", mount: "ldap", name: "a"),
      try object("aws_config", mount: "aws", ["sts_region": "eu-west-1"]),
      try object("aws_secrets_role", mount: "aws", name: "a", ["credential_type": "session_token"]),
    ])
    #expect(!file.text.contains("resource") && omitted.count == 5)
    #expect(omitted.first?.hasSuffix("splits claims at commas") == true)
    #expect(omitted.contains { $0.contains("cannot read port as a text") })
  }

  @Test func spellsValuesAsTheProviderReadsThem() throws {
    let role = try attributes("pki_role", ["ttl": 3600, "not_before_duration": 90])
    for line in [#"ttl = "3600""#, #"not_before_duration = "1m30s""#, "key_bits = 0"] { #expect(role.contains(line)) }
    #expect(try attributes("github_team", ["value": "b,a"]).last == #"policies = ["b", "a"]"#)
    #expect(try attributes("gcp_role", ["bound_labels": ["a": "b"]]).contains(#"bound_labels = ["a:b"]"#))
    #expect(try attributes("aws_secrets_config", [:]).last == "ignore_changes = all")
  }

  @Test func theTableNamesOnlyKindsAndFieldsThatExist() throws {
    for name in OpenTofuResources.all.keys {
      let kind = try #require(ObjectKinds.named(name))
      let resource = try #require(OpenTofuResource.of(kind))
      let fields = resource.explicit + Array(resource.renamed.keys) + Array(resource.spellings.keys)
      #expect(fields.allSatisfy { kind.field($0) != nil }, "\(name)")
    }
  }

  @Test func findsTheObjectsOfAStateFile() throws {
    let resources = [
      ("vault_jwt_auth_backend", #""id":"sso""#), ("vault_auth_backend", #""id":"ldap""#),
      ("vault_identity_group", #""id":"1","name":"ops""#),
      ("vault_database_secret_backend_connection", #""id":"db/config/main""#),
    ].map { #"{"mode":"managed","type":"\#($0.0)","instances":[{"attributes":{\#($0.1)}}]}"# }
    let state = try #require(OpenTofuState(#"{"resources":[\#(resources.joined(separator: ","))]}"#))
    let managed = [
      try object("auth_method", name: "sso"), try object("jwt_config", mount: "sso"),
      try object("auth_method", name: "ldap"), try object("group", name: "ops"),
      try object("database_connection", mount: "db", name: "main"),
    ]
    let others = [try object("ldap_config", mount: "ldap"), try object("group", name: "1")]
    #expect((managed + others).filter(state.manages).map(\.title) == managed.map(\.title))
  }

  /// The provider replaces an audit device if the configuration has a default that the server does not return.
  @Test func writesOnlyTheOptionsOfAuditDevices() throws {
    #expect(
      try attributes("audit_device", ["type": "file", "description": "", "local": false, "options": [:]]).suffix(3)
        == [#"path = "n""#, #"type = "file""#, "options = {  }"])
  }
}
