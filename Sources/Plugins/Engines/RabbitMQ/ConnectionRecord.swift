internal import EngineAPI
internal import JSONText
internal import NameTemplates
internal import Primitives
internal import SecretMemory
internal import StorageAPI

/// The stored connection to the management API, with the rules for new users.
struct ConnectionRecord: Sendable {
  static let key = "config/connection"
  private static let standardTemplate = "{{.DisplayName}}-{{uuid}}"

  /// Without a slash at its end.
  var url: String
  var username: String
  var password: SecretBytes
  /// Empty for 36 letters and digits.
  var passwordPolicy = ""
  /// Empty for `standardTemplate`.
  var usernameTemplate = ""

  init(url: String, username: String, password: SecretBytes) {
    self.url = url
    self.username = username
    self.password = password
  }

  func newUsername(
    displayName: String, role: String, now: Timestamp, random: RandomSource
  ) throws(EngineError) -> String {
    do throws(TemplateError) {
      return try NameTemplate(usernameTemplate.isEmpty ? Self.standardTemplate : usernameTemplate)
        .render(["DisplayName": displayName, "RoleName": role], now: now, random: random)
    } catch { throw .invalid("invalid username_template: \(error.reason)") }
  }

  var responseFields: JSONObject {
    [
      "connection_uri": .string(url), "password_policy": .string(passwordPolicy), "username": .string(username),
      "username_template": .string(usernameTemplate),
    ]
  }

  // MARK: Storage

  private static let damaged = StoreError.damaged(
    "the connection to RabbitMQ cannot be read: write it again or restore a snapshot")

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = (try? JSONText(trusted: bytes).parsed())?.objectValue,
      let url = record["connection_uri"]?.stringValue, let username = record["username"]?.stringValue,
      let password = record["password"]?.stringValue
    else { throw Self.damaged }
    self.init(url: url, username: username, password: SecretBytes(copying: password.utf8))
    passwordPolicy = record["password_policy"]?.stringValue ?? ""
    usernameTemplate = record["username_template"]?.stringValue ?? ""
  }

  var bytes: [UInt8] {
    var record = responseFields
    record["password"] = .string(password.withBytes { String(decoding: $0, as: UTF8.self) })
    return JSONText(record).bytes
  }
}
