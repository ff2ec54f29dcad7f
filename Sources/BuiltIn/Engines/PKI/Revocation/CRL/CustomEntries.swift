internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import X509

/// Reads the entries and extensions of a CRL from a request.
enum CustomEntries {
  static func read(_ value: JSONValue) throws(EngineError) -> [CRL.Entry] {
    var entries: [CRL.Entry] = []
    for (index, member) in try list(value, "revoked_certs").enumerated() {
      func failure(_ field: String, _ reason: String) -> EngineError {
        .invalid("failed parsing \(field) from entry \(index): \(reason)")
      }
      func text(_ name: String) throws(EngineError) -> String {
        guard let value = member[name], let text = try? Coercion.string(value) else {
          throw failure(name, "missing '\(name)' field")
        }
        return text
      }
      guard let serial = SerialNumber(hex: try text("serial_number")) else {
        throw failure("serial_number", "the number must consist of pairs of hexadecimal digits, separated by colons")
      }
      let time = try text("revocation_time")
      guard let revoked = Timestamp(rfc3339: time) ?? Int64(time).map({ Timestamp(seconds: $0) }) else {
        throw failure("revocation_time", "failed parsing time \(time): could not parse string as date and time")
      }
      let extensions = try member["extensions"].map { value throws(EngineError) in try self.extensions(value) } ?? []
      entries.append(CRL.Entry(serial: serial, revoked: revoked, extensions: extensions))
    }
    return entries
  }

  static func extensions(_ value: JSONValue) throws(EngineError) -> [CertificateExtension] {
    var extensions: [CertificateExtension] = []
    for (index, member) in try list(value, "extensions").enumerated() {
      func failure(_ reason: String) -> EngineError {
        .invalid("failed parsing extension entry \(index): \(reason)")
      }
      guard let id = member["id"]?.stringValue, DER.objectIdentifier(id) != nil else {
        throw failure("'id' must be an object identifier")
      }
      if reserved.contains(id) { throw failure("the extension \(id) is reserved") }
      guard let text = member["value"]?.stringValue, let bytes = try? Base64.decode(text) else {
        throw failure("'value' must be in base64")
      }
      let isCritical = (try? member["critical"].map { try Coercion.bool($0) }) ?? false
      extensions.append(CertificateExtension(type: id, isCritical: isCritical, value: bytes))
    }
    return extensions
  }

  /// Coffer sets these itself: the key identifier, the CRL number and the number of the complete CRL.
  private static let reserved: StringSet = ["2.5.29.35", "2.5.29.20", "2.5.29.27"]

  /// The command line sends JSON as text.
  private static func list(_ value: JSONValue, _ name: String) throws(EngineError) -> [JSONValue] {
    if value.isNull { return [] }
    let value = value.stringValue.flatMap { try? JSONParser.parse($0) } ?? value
    if value.objectValue != nil { return [value] }
    guard let list = value.arrayValue else { throw .invalid("\(name) must be a list of objects") }
    return list
  }
}
