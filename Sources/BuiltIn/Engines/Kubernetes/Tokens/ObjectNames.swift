internal import EngineAPI
internal import NameTemplates
internal import Primitives

/// Generates the names of new objects.
struct ObjectNames: Sendable {
  /// Names consist of lower-case letters, digits and dashes (RFC 1123).
  private static let defaultTemplate =
    #"v-{{.DisplayName | truncate 8}}-{{.RoleName | truncate 8}}-{{unix_time}}-{{random 24 | lowercase}}"#

  private let template: NameTemplate
  private let isDefault: Bool

  /// - Parameter text: empty for the default template.
  init(template text: String) throws(EngineError) {
    isDefault = text.isEmpty
    do throws(NameTemplateError) { template = try NameTemplate(text.isEmpty ? Self.defaultTemplate : text) } catch {
      throw .invalid("unable to initialize name template: \(error.reason)")
    }
    // Errors in fields and arguments appear only when the template is rendered.
    _ = try name(displayName: "token", role: "role", now: Timestamp(seconds: 0), random: .seeded(1))
  }

  func name(
    displayName: String, role: String, now: Timestamp, random: RandomSource
  ) throws(EngineError) -> String {
    // Display names come from identity providers.
    func field(_ text: String) -> String { isDefault ? Self.sanitized(text) : text }
    do throws(NameTemplateError) {
      return try template.render(
        ["DisplayName": field(displayName), "RoleName": field(role)], now: now, random: random)
    } catch { throw .invalid("invalid name_template: \(error.reason)") }
  }

  private static func sanitized(_ text: String) -> String {
    String(
      decoding: text.lowercased().utf8.map { byte -> UInt8 in
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "0")...UInt8(ascii: "9"): byte
        default: UInt8(ascii: "-")
        }
      }, as: UTF8.self)
  }
}
