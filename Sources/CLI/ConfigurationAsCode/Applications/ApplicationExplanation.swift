internal import FieldCopies
internal import JSONText
internal import Primitives

extension DeclaredConfiguration {
  /// What an application's declaration leads to, without asking a server. Nil if there is no such application.
  package func explanation(of name: String) -> [String]? {
    guard let app = applications.first(where: { $0.name == name }) else { return nil }
    let objects = self.objects.filter { $0.app == name }
    var lines = ["Application \"\(app.label)\", declared in \(app.position)", "", "Objects"]
    lines += objects.map { "  \($0.title)" }
    lines += ["", "Secrets"]
    let copies = StringMap(grouping: secrets.flatMap(\.copies), by: \.source.secret)
    for secret in secrets where secret.app == name {
      lines.append("  \(secret.title)")
      lines += secret.generated.map { "    \($0.key): generated" }
      lines += secret.entered.map { "    \($0.key): entered by a person\(Self.remark($0.description))" }
      lines += secret.copies.map { "    \($0.target.field): copy of \($0.source)" }
      lines += (copies[secret.address] ?? []).map {
        "    \($0.source.field): copied to \($0.target)"
      }
    }
    lines += folders.filter { $0.app == name }.map { "  all below \(namespace)\($0.address)" }
    let holders = PolicyHolders(self.objects)
    lines += ["", "Who can use it, as these files declare"]
    for object in objects where object.kind.name == "policy" {
      lines.append("  with the policy \"\(object.name)\":")
      let all = holders.holders(of: object.name)
      lines += all.map { "    \($0.description)" }
      if all.isEmpty { lines.append("    nobody") }
    }
    if !app.policies.isEmpty { lines += ["", "Further policies of its pods"] + app.policies.map { "  \($0)" } }
    let shares = app.shares.map { "  \($0.name), with \($0.with.joined(separator: ", "))" }
    if !shares.isEmpty { lines += ["", "Shared paths"] + shares }
    if !app.reads.isEmpty { lines += ["", "Read from other applications"] + app.reads.map { "  \($0)" } }
    return lines
  }

  /// The API paths of an application's secrets, database logins, certificates and keys, relative to its namespace.
  package func credentialPaths(of name: String) -> [String] {
    let rules = applications.filter { $0.name == name }.flatMap(defaults.resourceRules)
    return secrets.filter { $0.app == name }.map { "\($0.mount)/data/\($0.path)" }
      + objects.filter { $0.app == name && $0.kind.name == "database_role" }.map { "\($0.mount)/creds/\($0.name)" }
      + rules.map(\.0).filter { !$0.contains("+") }
  }

  /// The folders of an application, as `coffer kv` takes them in its namespace.
  package func folderPaths(of name: String) -> [String] { folders.filter { $0.app == name }.map(\.address) }

  private static func remark(_ text: String) -> String { text.isEmpty ? "" : " (\(text))" }
}
