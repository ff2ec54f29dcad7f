internal import EngineAPI
package import JSONText
internal import LDAPClient
package import Primitives
package import SecretMemory

/// How to reach a directory, and how to find its users and groups. Texts are stored as the client wrote them. Empty
/// ones mean the default.
package struct LDAPConfiguration: Sendable {
  package static let defaultUserFilter = "({{.UserAttr}}={{.Username}})"
  package static let defaultGroupFilter =
    "(|(memberUid={{.Username}})(member={{.UserDN}})(uniqueMember={{.UserDN}}))"

  // The directory.
  package var url = "ldap://127.0.0.1"
  package var usesStartTLS = false
  package var skipsVerification = false
  package var authorities = ""
  package var clientCertificate = ""
  package var clientKey: SecretBytes?
  package var minTLSVersion = LDAPTLS.Version.tls12.rawValue
  package var maxTLSVersion = LDAPTLS.Version.tls12.rawValue
  package var connectTimeout = TimeSpan.seconds(30)
  package var requestTimeout = TimeSpan.seconds(90)
  package var dereferencing = "never"
  package var pageSize: Int64 = 0
  package var schema = "openldap"

  // The account that searches.
  package var bindName = ""
  package var bindPassword: SecretBytes?
  package var passwordPolicy = ""
  package var rotationURL = ""
  // Without effect, because there are no scheduled rotations.
  var rotationPolicy = ""
  var disablesRotation = false

  // Users.
  package var userBase = ""
  package var userAttribute = "cn"
  package var userFilter = defaultUserFilter
  package var searchesAnonymously = false
  package var principalDomain = ""
  package var acceptsAccountNames = false
  package var deniesEmptyPasswords = true
  package var usesUsernameAsAlias = false
  package var isCaseSensitive = false

  // Groups.
  package var groupBase = ""
  package var groupAttribute = "cn"
  package var groupFilter = defaultGroupFilter
  package var searchesGroupsAnonymously = false
  package var usesTokenGroups = false
  package var usesOldGroupNames = false

  package var effectiveGroupFilter: String { groupFilter.isEmpty ? Self.defaultGroupFilter : groupFilter }

  /// The account that searches; nil if there is none.
  package var account: DirectoryAccount? {
    guard !bindName.isEmpty, let bindPassword, bindPassword.count > 0 else { return nil }
    return DirectoryAccount(name: bindName, password: bindPassword)
  }

  // MARK: Storage

  package init() {}

  /// Reads the members of a record that belong to the directory.
  package init(record: JSONObject) {
    for (field, path) in Self.texts {
      guard let value = record[field.name]?.stringValue else { continue }
      self[keyPath: path] = value
    }
    for (field, path) in Self.flags {
      guard let value = record[field.name]?.boolValue else { continue }
      self[keyPath: path] = value
    }
    for (field, path) in Self.spans {
      guard let value = record[field.name]?.int64Value else { continue }
      self[keyPath: path] = .seconds(value)
    }
    pageSize = record[ConfigurationFields.pageSize.name]?.int64Value ?? 0
    for (field, path) in Self.secrets {
      self[keyPath: path] = record[field.name]?.stringValue.map { SecretBytes(copying: $0.utf8) }
    }
    clientCertificate = record[ConfigurationFields.clientCertificate.name]?.stringValue ?? ""
  }

  /// With passwords and keys.
  package var record: JSONObject {
    var record = fields
    for (field, path) in Self.secrets {
      record[field.name] = self[keyPath: path].map { secret in
        secret.withBytes { JSONValue.string(String(decoding: $0, as: UTF8.self)) }
      }
    }
    record[ConfigurationFields.clientCertificate.name] = .string(clientCertificate)
    return record
  }

  private var fields: JSONObject {
    var object = JSONObject()
    for (field, path) in Self.texts { object[field.name] = .string(self[keyPath: path]) }
    for (field, path) in Self.flags { object[field.name] = .bool(self[keyPath: path]) }
    for (field, path) in Self.spans { object[field.name] = .int(self[keyPath: path].seconds) }
    object[ConfigurationFields.pageSize.name] = .int(pageSize)
    return object
  }

  /// The members of a response to a read.
  package var responseFields: JSONObject {
    var object = fields
    // The schedule of rotations, which does not exist yet.
    object["rotation_schedule"] = ""
    for name in ["rotation_period", "rotation_window"] { object[name] = 0 }
    return object
  }
}

/// The name and password of an entry.
package struct DirectoryAccount: Sendable {
  package var name: String
  package var password: SecretBytes

  package init(name: String, password: SecretBytes) {
    self.name = name
    self.password = password
  }
}
