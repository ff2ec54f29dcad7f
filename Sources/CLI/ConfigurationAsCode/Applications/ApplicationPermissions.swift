internal import HCL
internal import JSONText
internal import Primitives

/// What one application may ask for beyond its own paths. A team writes its `app` block, which is applied with an
/// administrator's rights. So that block alone must not lead to a policy, a database user or a host name.
struct ApplicationPermissions: Sendable {
  let app: String
  let position: FilePosition
  fileprivate var policies: [String] = []
  fileprivate var staticUsers: [String] = []
  /// They can have wildcards.
  fileprivate var domains: [String] = []

  /// - Parameter all: those of the namespace, by their `app`.
  static func check(_ app: Application, against all: StringMap<[ApplicationPermissions]>) throws(ConfigurationFileError)
  {
    let own = [app.name, app.label].withoutDuplicates().flatMap { all[$0] ?? [] }
    let domains = own.flatMap(\.domains)
    let refused: [(field: String, values: [String])] = [
      ("policies", app.policies.filter { !own.flatMap(\.policies).contains($0) }),
      ("static_users", app.staticRoles.map(\.user).filter { !own.flatMap(\.staticUsers).contains($0) }),
      ("domains", app.certificates.flatMap(\.domains).filter { name in !domains.contains { Glob.matches($0, name) } }),
    ]
    let fields = refused.filter { !$0.values.isEmpty }.map { field, values in
      "\(field) = [\(values.withoutDuplicates().map { HCLText.quoted($0) }.joined(separator: ", "))]"
    }
    if fields.isEmpty { return }
    throw ConfigurationFileError(
      "the application \"\(app.label)\" asks for more than it may have. An administrator can allow it with "
        + "app_permissions \"\(app.name)\" { \(fields.joined(separator: " ")) }", at: app.position)
  }
}

extension ApplicationReader {
  func permissions(_ item: HCLItem, at position: FilePosition) throws(ConfigurationFileError) -> ApplicationPermissions
  {
    guard case .block(let labels, _) = item.content, labels.count == 1, Self.isName(labels[0]) else {
      throw ConfigurationFileError("expected app_permissions \"APPLICATION\" { … }", at: position)
    }
    var permissions = ApplicationPermissions(app: labels[0], position: position)
    try located(item, position) { () throws(ConfigurationFileError) in
      let settings = try settings(item, known: ["domains", "policies", "static_users"])
      permissions.policies = try policyNames(settings["policies"] ?? [])
      permissions.staticUsers = try texts(settings["static_users"] ?? [])
      permissions.domains = try texts(settings["domains"] ?? []).map { $0.lowercased() }
      guard permissions.staticUsers.allSatisfy({ $0.contains("/") }) else {
        throw ConfigurationFileError("\"static_users\" must have CONNECTION/USER, such as \"main/shop\"")
      }
      // If its variable is empty, `*${var.domain}` must not allow all names.
      guard permissions.domains.allSatisfy(Self.isDomainPattern) else {
        throw ConfigurationFileError("\"domains\" must have host names, or patterns such as \"*.shop.example.com\"")
      }
    }
    return permissions
  }

  private static func isDomainPattern(_ text: String) -> Bool {
    isHostName(text.after(prefix: "*.").map { String($0) } ?? text)
  }

  func policyNames(_ value: JSONValue) throws(ConfigurationFileError) -> [String] {
    let names = try texts(value).map { $0.lowercased() }.withoutDuplicates()
    // The server splits and trims the names of a role's policies.
    if let invalid = names.first(where: {
      ["", "root"].contains($0) || $0.contains(",") || $0 != $0.trimmingWhitespace()
    }) {
      throw ConfigurationFileError("an application cannot have the policy \(HCLText.quoted(invalid))")
    }
    return names
  }
}
