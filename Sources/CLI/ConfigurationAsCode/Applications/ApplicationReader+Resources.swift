internal import HCL
internal import JSONText
internal import Primitives

/// Reads the blocks `certificate`, `static_role` and `transit_key`.
extension ApplicationReader {
  func certificate(_ item: HCLItem) throws(ConfigurationFileError) -> ApplicationCertificate {
    let settings = try settings(item, known: ["domains", "key_type", "ttl", "usages"])
    let domains = try texts(settings["domains"] ?? []).map { $0.lowercased() }.withoutDuplicates()
    if domains.isEmpty { throw ConfigurationFileError("a certificate needs \"domains\"") }
    if let invalid = domains.first(where: { !Self.isHostName($0) }) {
      throw ConfigurationFileError(
        "\(HCLText.quoted(invalid)) is not a valid host name. For wildcards and addresses, declare a pki_role")
    }
    let keyType = try text(settings["key_type"] ?? "ec")
    guard ApplicationCertificate.keyBits[keyType] != nil else {
      throw ConfigurationFileError("\"key_type\" must be ec or rsa")
    }
    return ApplicationCertificate(
      name: try resourceName(item), domains: domains, ttl: try duration(settings["ttl"] ?? "720h", of: "ttl"),
      keyType: keyType,
      usages: try choices(settings["usages"] ?? "server", of: "usages", among: ApplicationCertificate.usages))
  }

  func staticRole(_ item: HCLItem) throws(ConfigurationFileError) -> ApplicationStaticRole {
    let settings = try settings(item, known: ["database", "rotation_period", "username"])
    guard let username = settings["username"] else { throw ConfigurationFileError("a static role needs \"username\"") }
    return ApplicationStaticRole(
      name: try resourceName(item), database: try settings["database"].map(text) ?? "", username: try text(username),
      rotationPeriod: try duration(settings["rotation_period"] ?? "720h", of: "rotation_period"))
  }

  func transitKey(_ item: HCLItem) throws(ConfigurationFileError) -> ApplicationTransitKey {
    let settings = try settings(item, known: ["auto_rotate_period", "operations", "type"])
    let type = try text(settings["type"] ?? "aes256-gcm96")
    let operations = settings["operations"] ?? .strings(ApplicationTransitKey.defaultOperations(ofType: type))
    var period = TimeSpan.zero
    if let value = settings["auto_rotate_period"] { period = try duration(value, of: "auto_rotate_period") }
    return ApplicationTransitKey(
      name: try resourceName(item), type: type,
      operations: try choices(operations, of: "operations", among: ApplicationTransitKey.paths.keys.sorted()),
      rotationPeriod: period)
  }

  func duration(_ value: JSONValue, of field: String) throws(ConfigurationFileError) -> TimeSpan {
    guard let seconds = FieldValue.canonical(value, .duration).int64Value, (1...3_153_600_000).contains(seconds) else {
      throw ConfigurationFileError("\"\(field)\" must be a duration such as 1h30m, from a second to 100 years")
    }
    return .seconds(seconds)
  }

  private func choices(_ value: JSONValue, of field: String, among known: [String]) throws(ConfigurationFileError)
    -> [String]
  {
    let chosen = try texts(value)
    guard !chosen.isEmpty, chosen.allSatisfy(known.contains) else {
      throw ConfigurationFileError("\"\(field)\" must have some of \(known.joined(separator: ", "))")
    }
    return known.filter(chosen.contains)
  }

  private func resourceName(_ item: HCLItem) throws(ConfigurationFileError) -> String {
    guard case .block(let labels, _) = item.content, labels.count == 1, Self.isName(labels[0]) else {
      throw ConfigurationFileError("expected \(item.key) \"NAME\" { … }, where the name \(Self.nameRule)")
    }
    return labels[0]
  }

  static func isHostName(_ text: String) -> Bool {
    let labels = text.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
    let dash = UInt8(ascii: "-")
    return text.utf8.count <= 253 && labels.last?.allSatisfy(\.isASCIIDigit) == false
      && labels.allSatisfy { label in
        (1...63).contains(label.count) && label.first != dash && label.last != dash
          && label.allSatisfy { (0x61...0x7A).contains($0) || $0.isASCIIDigit || $0 == dash }
      }
  }
}
