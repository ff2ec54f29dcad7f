internal import EngineAPI
internal import Primitives

/// Comma-separated lists of users and domains, in roles and requests.
enum NameList {
  /// The names in order, without duplicates and without surrounding whitespace.
  static func split(_ list: String) -> [String] {
    list.split(separator: ",").map { $0.trimmingASCIIWhitespace() }.filter { !$0.isEmpty }.withoutDuplicates()
  }

  /// Compares bytes, like the programs that read certificates.
  static func areSame(_ a: String, _ b: String) -> Bool { a.utf8.elementsEqual(b.utf8) }

  static func isSubdomain(_ name: String, of domain: String) -> Bool {
    let suffix = Array(".\(domain)".utf8)
    return name.utf8.count > suffix.count && name.utf8.suffix(suffix.count).elementsEqual(suffix)
  }

  /// The names that a role's list allows for the caller. The list is split before its templates are rendered, so that
  /// the name of an entity cannot add another name or a `*`.
  static func allowed(_ list: String, isTemplate: Bool, _ call: Call) throws(EngineError) -> [String] {
    let names = split(list)
    if !isTemplate { return names }
    var rendered: [String] = []
    for name in names {
      guard let template = TextTemplate(name), template.hasPlaceholders else {
        rendered.append(name)
        continue
      }
      // A caller without an entity has no values for templates.
      if call.principal?.entityID.isEmpty ?? true { continue }
      rendered.append(try render(template, name, call))
    }
    return rendered
  }

  /// Renders a single name, which may be a template.
  static func name(_ text: String, isTemplate: Bool, _ call: Call) throws(EngineError) -> String {
    guard isTemplate, let template = TextTemplate(text), template.hasPlaceholders else { return text }
    return try render(template, text, call)
  }

  private static func render(_ template: TextTemplate, _ text: String, _ call: Call) throws(EngineError) -> String {
    var isValid = true
    let name = template.filled { selector in
      guard let value = call.identity(selector), !value.isEmpty else { return nil }
      // Special characters have a meaning in lists of principals, here or in programs that read the certificate.
      isValid = isValid && value.unicodeScalars.allSatisfy { !isSpecial($0) }
      return value
    }
    guard let name else {
      throw .invalid("template '\(text)' could not be rendered -> the caller's entity does not have all of its values")
    }
    guard isValid else {
      throw .invalid(
        "template '\(text)' could not be rendered -> a value contains characters that are invalid in names")
    }
    return name
  }

  private static func isSpecial(_ c: Unicode.Scalar) -> Bool {
    c.value <= 0x20 || c.value == 0x7F || "*?!,".unicodeScalars.contains(c)
  }
}
