internal import GoTemplate
package import Primitives

/// A template for generated names. The language is that of Go's text/template without loops, nested templates and
/// `with`, but with the functions that are documented for username templates.
///
/// Example: `{{.RoleName | truncate 8 | uppercase}}-{{random 20}}`. Lengths are in bytes, but no character is split.
package struct NameTemplate: Sendable {
  private static let name = "name"
  /// What can only be an error in a name.
  private static let refused: TemplateFeatures = [
    .blocks, .wholeData, .structures, .fractions, .binaryText, .likelyErrors,
  ]

  /// What the template generates.
  package enum Size: Sendable {
    case name
    /// A longer text with names, such as LDIF.
    case document

    var sourceBytes: Int { self == .name ? 8192 : 65536 }

    fileprivate var limits: TemplateLimits {
      var limits = TemplateLimits()
      limits.outputBytes = self == .name ? 4096 : 131_072
      limits.memoryBytes = 1 << 20
      limits.steps = 1_000_000
      return limits
    }
  }

  package let source: String
  private let templates: TemplateSet
  private let size: Size

  /// - Throws: for syntax errors and unknown functions.
  package init(_ source: String, size: Size = .name) throws(NameTemplateError) {
    self.source = source
    self.size = size
    guard source.utf8.count <= size.sourceBytes else {
      throw NameTemplateError("the template is longer than \(size.sourceBytes) bytes")
    }
    var templates = TemplateSet(functions: NameFunctions.table)
    do throws(TemplateError) { try templates.parse(Self.name, source) } catch {
      throw NameTemplateError(error.reason)
    }
    guard templates.features(of: Self.name).isDisjoint(with: Self.refused) else {
      throw NameTemplateError(
        "a template for names can only use fields, texts, whole numbers, functions, variables and if")
    }
    self.templates = templates
  }

  /// Renders the template. The names of `fields` have no dot.
  /// - Throws: for unknown fields, for arguments of the wrong type or number, and for more output than the size allows.
  package func render(
    _ fields: StringMap<String>, now: Timestamp, random: RandomSource
  ) throws(NameTemplateError) -> String {
    let execution = TemplateExecution(templates, size.limits)
    _ = execution.state(NameContext.key) { NameContext(now: now, random: random) }
    do throws(TemplateError) {
      return try execution.render(Self.name, .object(NameFields(fields: fields))).text
    } catch { throw NameTemplateError(error.reason) }
  }
}

/// The data of a template. Unlike a map, it refuses unknown fields.
private struct NameFields: TemplateObject {
  let fields: [TemplateField]
  var typeName: String { "fields" }

  init(fields: StringMap<String>) { self.fields = fields.map { TemplateField($0.key, .string($0.value)) } }

  func call(_ method: String, _ call: FunctionCall) throws(TemplateError) -> TemplateValue? {
    guard fields.contains(where: { $0.name == method }) else {
      throw TemplateError("can't evaluate field \(method)")
    }
    return nil
  }
}
