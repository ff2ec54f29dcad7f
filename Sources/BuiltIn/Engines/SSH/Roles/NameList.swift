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
  /// the name of an entity cannot add a `*`, or another name unless the role allows commas.
  static func allowed(
    _ list: String, isTemplate: Bool, allowsCommas: Bool, _ call: Call
  ) throws(EngineError) -> [String] {
    let hasEntity = call.principal?.entityID.isEmpty == false
    var allowed: [String] = []
    // A caller without an entity has no values for templates.
    for name in split(list) where hasEntity || !isTemplate || TextTemplate(name)?.hasPlaceholders != true {
      allowed += try names(name, isTemplate: isTemplate, allowsCommas: allowsCommas, call)
    }
    return allowed
  }

  /// Renders one item of a list, which may be a template.
  static func names(
    _ text: String, isTemplate: Bool, allowsCommas: Bool, _ call: Call
  ) throws(EngineError) -> [String] {
    split(try rendered(text, isTemplate: isTemplate, allowsCommas: allowsCommas, call))
  }

  /// The text with the caller's values. Without `allowsCommas`, they add no names to it.
  static func rendered(
    _ text: String, isTemplate: Bool, allowsCommas: Bool, _ call: Call
  ) throws(EngineError) -> String {
    guard isTemplate, let template = TextTemplate(text), template.hasPlaceholders else { return text }
    var isValid = true
    let name = template.filled { selector in
      guard let value = call.identity(selector), !value.isEmpty else { return nil }
      // Without names, a certificate could be valid for everybody.
      let names = allowsCommas ? split(value) : [value]
      // Special characters have a meaning in lists of principals, here or in programs that read the certificate.
      isValid = isValid && !names.isEmpty && !names.contains { $0.unicodeScalars.contains(where: isSpecial) }
      return names.joined(separator: ",")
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
