internal import Primitives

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
