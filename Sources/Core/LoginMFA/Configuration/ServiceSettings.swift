package import EngineAPI
internal import JSONText
package import Primitives
package import SecretMemory

/// The settings of an external MFA service. This server only stores them.
package protocol ServiceSettings: Record, Equatable {
  var usernameFormat: String { get set }
}

extension SchemaBuilder where R: ServiceSettings {
  fileprivate func commonFields() {
    field(\.usernameFormat, "username_format", "The template that maps an entity to a username of the service.")
    show("mount_accessor") { _ in "" }
  }
}

package struct DuoSettings: ServiceSettings {
  package var usernameFormat = ""
  package var secretKey = SecretBytes(copying: [])
  package var integrationKey = ""
  package var hostname = ""
  package var pushInfo = ""
  package var usesPasscode = false

  package init() {}

  package static let schema: RecordSchema<DuoSettings> = RecordSchema("an MFA method") { duo in
    duo.commonFields()
    duo.field(\.secretKey, "secret_key", "Duo's secret key.").required("secret_key is empty").storedAsHex()
    duo.field(\.integrationKey, "integration_key", "Duo's integration key.").required("integration_key is empty")
    duo.field(\.hostname, "api_hostname", "The host name of Duo's API.").required("api_hostname is empty")
    duo.field(\.pushInfo, "push_info", "Additional information in Duo's push notifications.").shown(as: "pushinfo")
    duo.field(\.usesPasscode, "use_passcode", "Whether users enter a Duo passcode.")
  }
}

package struct OktaSettings: ServiceSettings {
  package var usernameFormat = ""
  package var organisation = ""
  package var token = SecretBytes(copying: [])
  package var baseURL = ""
  package var primaryEmail = false

  package init() {}

  package static let schema: RecordSchema<OktaSettings> = RecordSchema("an MFA method") { okta in
    okta.commonFields()
    okta.field(\.organisation, "org_name", "The name of the Okta organisation.").required("org_name must be set")
    okta.field(\.token, "api_token", "A token for Okta's API.").required("api_token must be set").storedAsHex()
    okta.field(\.baseURL, "base_url", "The domain of Okta's API.")
    okta.field(
      \.primaryEmail, "primary_email", "Whether only the primary email address of an account can be the username.")
  }
}

package struct PingIDSettings: ServiceSettings {
  package var usernameFormat = ""
  /// The settings file from PingID's console. Its lines have the format `name=value`, and one contains a key.
  package var file = SecretBytes(copying: [])

  package init() {}

  package static let schema: RecordSchema<PingIDSettings> = RecordSchema("an MFA method") { ping in
    ping.commonFields()
    ping.field(\.file, "settings_file_base64", "PingID's settings file, in base64.")
      .parsed(file(base64:)).required("settings_file_base64 is empty").stored(as: "file").storedAsHex()
    ping.rule { settings, _ in
      if settings.properties["idp_url"] == nil { throw EngineError.invalid("the settings file has no idp_url") }
    }
    for name in ["admin_url", "authenticator_url", "idp_url", "org_alias"] {
      ping.show(name) { .string($0.properties[name] ?? "") }
    }
    ping.show("use_signature") { .bool($0.properties["use_signature"] == "true") }
  }

  private static func file(base64 text: String) throws -> SecretBytes {
    guard let bytes = try? Base64.decode(text) else { throw EngineError.invalid("settings_file_base64 is not base64") }
    return SecretBytes(copying: bytes)
  }

  /// The settings in the file, without secrets.
  package var properties: StringMap<String> {
    let text = file.withBytes { String(decoding: $0, as: UTF8.self) }
    var found: StringMap<String> = [:]
    for line in text.split(whereSeparator: \.isNewline) {
      let parts = line.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      guard parts.count == 2, Self.publicProperties.contains(String(parts[0])) else { continue }
      found[String(parts[0])] = String(parts[1]).replacingEscapedColons
    }
    return found
  }

  private static let publicProperties = ["use_signature", "idp_url", "org_alias", "admin_url", "authenticator_url"]
}

extension String {
  /// Java property files escape `:` and `=` with a backslash.
  fileprivate var replacingEscapedColons: String {
    var out = ""
    var isEscaped = false
    for character in self {
      if character == "\\" && !isEscaped {
        isEscaped = true
      } else {
        out.append(character)
        isEscaped = false
      }
    }
    return out
  }
}
