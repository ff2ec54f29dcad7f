internal import EngineAPI
internal import Primitives

extension PKIRole {
  /// The role with the values of the caller's identity in its templates. Templates without a value allow nothing.
  func rendered(_ call: Call) -> PKIRole {
    if !domainsAreTemplates && !urisAreTemplates && !allowsDisplayName { return self }
    var role = self
    if allowsDisplayName, let name = call.principal?.displayName { role.domains.exactNames = [name] }
    if domainsAreTemplates { role.domains.domains = domains.domains.compactMap { Self.render($0, call) } }
    if urisAreTemplates { role.allowedURIs = allowedURIs.compactMap { Self.render($0, call) } }
    return role
  }

  private static func render(_ text: String, _ call: Call) -> String? {
    guard let template = TextTemplate(text), template.hasPlaceholders else { return text }
    return template.filled { selector in
      guard let value = call.identity(selector), !value.isEmpty, value.unicodeScalars.allSatisfy(isLiteral) else {
        return nil
      }
      return value
    }
  }

  /// Users can choose some of these values. With other characters, a value could match more than one name.
  private static func isLiteral(_ c: Unicode.Scalar) -> Bool {
    c.value > 0x20 && c.value != 0x7F && !"*,/?#".unicodeScalars.contains(c)
  }
}
