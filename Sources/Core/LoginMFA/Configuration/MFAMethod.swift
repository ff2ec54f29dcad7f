import JSONText
package import OneTimePasswords
package import Primitives
package import SecretMemory

/// A configured MFA method.
package struct MFAMethod: Sendable, Equatable {
  /// The types, with their names in the API.
  package enum Kind: String, Sendable, CaseIterable { case totp, duo, okta, pingid }

  package enum Settings: Sendable, Equatable {
    case totp(TOTPSettings)
    case duo(DuoSettings)
    case okta(OktaSettings)
    case pingID(PingIDSettings)
  }

  package let id: String
  /// An alternative to the id in requests. Empty if not set.
  package var name: String
  package var settings: Settings

  package init(id: String, name: String, settings: Settings) {
    self.id = id
    self.name = name
    self.settings = settings
  }

  package var kind: Kind {
    switch settings {
    case .totp: .totp
    case .duo: .duo
    case .okta: .okta
    case .pingID: .pingid
    }
  }

  package var usesPasscode: Bool {
    switch settings {
    case .totp: true
    case .duo(let settings): settings.usesPasscode
    case .okta, .pingID: false
    }
  }
}

/// The settings for new enrolments. Existing enrolments keep their parameters.
package struct TOTPSettings: Sendable, Equatable {
  /// Authenticator apps show it next to the code.
  package var issuer = ""
  package var parameters = OneTimePasswordParameters()
  /// In bytes.
  package var keySize: Int64 = 20
  /// In pixels. Zero for no QR code.
  package var qrSize: Int64 = 200
  /// The number of consecutive wrong passcodes before a pause.
  package var maxAttempts: Int64 = 5

  package init() {}
}

package struct DuoSettings: Sendable, Equatable {
  package var usernameFormat = ""
  package var secretKey = SecretBytes(copying: [])
  package var integrationKey = ""
  package var hostname = ""
  package var pushInfo = ""
  package var usesPasscode = false

  package init() {}
}

package struct OktaSettings: Sendable, Equatable {
  package var usernameFormat = ""
  package var organisation = ""
  package var token = SecretBytes(copying: [])
  package var baseURL = ""
  package var primaryEmail = false

  package init() {}
}

package struct PingIDSettings: Sendable, Equatable {
  package var usernameFormat = ""
  /// The settings file from PingID's console. Its lines have the format `name=value`, and one contains a key.
  package var file = SecretBytes(copying: [])

  package init() {}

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
