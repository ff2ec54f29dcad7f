internal import EngineAPI
internal import NameTemplates
internal import Primitives
internal import SecretMemory

/// The stored connection to the management API, with the rules for new users.
struct BrokerRecord: Record {
  private static let defaultTemplate = "{{.DisplayName}}-{{uuid}}"

  /// Without a slash at its end.
  var url: String = ""
  var username: String = ""
  var password: SecretBytes = SecretBytes(copying: [])
  /// Empty for 36 letters and digits.
  var passwordPolicy = ""
  /// Empty for `defaultTemplate`.
  var usernameTemplate = ""

  static let schema: RecordSchema<Self> = RecordSchema("the connection to RabbitMQ") { connection in
    connection.field(
      \.url, "connection_uri", "The URL of the management API, for example https://rabbitmq.example.com:15671."
    ).freeText().ignoredIfEmpty().adjusted(validated).required().essential()
    connection.field(\.username, "username", "A user with the tag administrator.").required().essential()
    connection.field(\.password, "password", "The password of this user.").freeText().required().essential()
    connection.field(\.passwordPolicy, "password_policy", "The password policy for new users.")
    connection.field(
      \.usernameTemplate, "username_template", "The names of new users, with {{.DisplayName}} and {{.RoleName}}."
    ).freeText()
  }

  func newUsername(
    displayName: String, role: String, now: Timestamp, random: RandomSource
  ) throws(EngineError) -> String {
    do throws(NameTemplateError) {
      return try NameTemplate(usernameTemplate.isEmpty ? Self.defaultTemplate : usernameTemplate)
        .render(["DisplayName": displayName, "RoleName": role], now: now, random: random)
    } catch { throw .invalid("invalid username_template: \(error.reason)") }
  }

  private static func validated(url: String) throws(EngineError) -> String {
    var url = url.trimmingWhitespace()
    while url.hasSuffix("/") { url.removeLast() }
    let prefix = ["http://", "https://"].first { url.lowercased().hasPrefix($0) } ?? ""
    let rest = url.dropFirst(prefix.utf8.count)
    guard !prefix.isEmpty, !rest.isEmpty, rest.utf8.allSatisfy({ $0.isASCIIGraphic && !"?#@".utf8.contains($0) })
    else {
      throw .invalid("connection_uri must be the URL of the management API, such as http://rabbitmq.example.com:15672")
    }
    return url
  }
}
