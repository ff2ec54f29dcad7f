internal import CommandFramework
internal import GoTemplate
internal import JSONText
internal import Primitives
internal import TemplateFunctions

/// Makes the body of a request from a notice.
struct NoticeFormat: Sendable {
  static let json = "application/json"
  private static let name = "template"

  let contentType: String
  private let templates: TemplateSet?

  /// - Parameter template: nil for a JSON object with all fields.
  /// - Throws: also if the template cannot report a gap.
  init(template: String?, contentType: String) throws(CommandFailure) {
    self.contentType = contentType
    var options = TemplateSet.Options()
    options.missingKey = .error
    var templates = TemplateSet(functions: .vaultSecretsOperator(), options: options)
    do { if let template { try templates.parse(Self.name, template) } } catch {
      throw .local("Invalid -template: \(error)")
    }
    self.templates = template == nil ? nil : templates
    let gap = Gap(from: nil, until: Timestamp(nanoseconds: 0), reasons: ["a \"quoted\" reason"])
    do { _ = try body(Notice(gap, id: "example")) } catch {
      throw .local("Invalid -template: for an event of the type \(Notice.gapType), \(error.message)")
    }
  }

  func body(_ notice: Notice) throws(CommandFailure) -> [UInt8] {
    let texts = [
      ("id", notice.id), ("type", notice.type), ("time", notice.time), ("path", notice.path),
      ("message", notice.message),
    ]
    guard let templates else {
      var object = JSONObject(texts.map { ($0, .string($1)) })
      object["metadata"] = .object(JSONObject(notice.metadata.map { ($0.key, .string($0.value)) }).sorted)
      if !notice.namespace.isEmpty { object["namespace"] = .string(notice.namespace) }
      return JSONText(object).bytes
    }
    var data = StringMap<TemplateValue>(uniqueKeysWithValues: texts.map { ($0, .string($1)) })
    data["metadata"] = .map(TemplateMap(strings: notice.metadata))
    data["namespace"] = .string(notice.namespace)
    let body: [UInt8]
    do { body = try templates.render(Self.name, .map(data)).bytes } catch {
      throw .local("the template fails: \(error)")
    }
    if contentType.lowercased().hasPrefix(Self.json), (try? JSONParser.parse(body)) == nil {
      throw .local("the template gives no valid JSON: pass texts to toJson, or set -content-type")
    }
    return body
  }
}
