internal import EngineAPI
internal import Primitives

/// Determines the critical options and extensions of a certificate: those of the request, if the role allows them, or
/// the role's defaults.
enum CertificateOptions {
  private static let maximumNameBytes = 256
  private static let maximumValueBytes = 8 << 10
  private static let maximumCount = 256

  static func criticalOptions(
    _ requested: StringMap<String>, _ role: CertificateRole
  ) throws(EngineError) -> StringMap<String> {
    if requested.isEmpty { return role.defaultCriticalOptions }
    try check(requested)
    let allowed = NameList.split(role.allowedCriticalOptions)
    let rejected = requested.keys.filter { !allowed.contains($0) }.sorted()
    if allowed.isEmpty || rejected.isEmpty { return requested }
    throw .invalid("critical options not on allowed list: [\(rejected.joined(separator: " "))]")
  }

  static func extensions(
    _ requested: StringMap<String>, _ role: CertificateRole, _ call: Call
  ) throws(EngineError) -> StringMap<String> {
    if requested.isEmpty { return try defaultExtensions(role, call) }
    try check(requested)
    if role.allowedExtensions.trimmingASCIIWhitespace() == "*" { return requested }
    let allowed = NameList.split(role.allowedExtensions)
    let rejected = requested.keys.filter { !allowed.contains($0) }.sorted()
    if rejected.isEmpty { return requested }
    throw .invalid("extensions [\(rejected.joined(separator: " "))] are not on allowed list")
  }

  private static func defaultExtensions(
    _ role: CertificateRole, _ call: Call
  ) throws(EngineError) -> StringMap<String> {
    guard role.defaultExtensionsTemplate else { return role.defaultExtensions }
    var extensions: StringMap<String> = [:]
    for (name, value) in role.defaultExtensions {
      guard let template = TextTemplate(value), template.hasPlaceholders else {
        extensions[name] = value
        continue
      }
      guard let filled = template.filled({ call.identity($0) }) else {
        throw .invalid(
          "template '\(value)' could not be rendered -> the caller's entity does not have all of its values")
      }
      extensions[name] = filled
    }
    try check(extensions)
    return extensions
  }

  static func check(_ options: StringMap<String>) throws(EngineError) {
    guard options.count <= maximumCount else {
      throw .invalid("more than \(maximumCount) critical options or extensions")
    }
    for (name, value) in options {
      guard !name.isEmpty, name.utf8.count <= maximumNameBytes, name.utf8.allSatisfy({ $0.isASCIIGraphic }) else {
        throw .invalid("the name of a critical option or extension is empty, too long or not printable")
      }
      guard value.utf8.count <= maximumValueBytes, !value.utf8.contains(0) else {
        throw .invalid("the value of \(name) is too long or contains a NUL character")
      }
    }
  }
}
