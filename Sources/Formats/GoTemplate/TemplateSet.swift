internal import Primitives

/// Templates in the language of Go's text/template that can call each other by name.
///
///     var templates = TemplateSet(functions: .vaultSecretsOperator())
///     try templates.parse("greeting", "Hello {{ .Secrets.username | upper }}")
///     let text = try templates.render("greeting", .map(["Secrets": .map(["username": .string("ada")])]))
package struct TemplateSet: Sendable {
  package struct Options: Sendable {
    package var leftDelimiter = "{{"
    package var rightDelimiter = "}}"
    package var missingKey = MissingKey.default
    package init() {}
  }

  /// What a key that a map does not have results in.
  package enum MissingKey: Sendable {
    /// `<no value>`
    case `default`
    /// The zero value of the map's element type.
    case zero
    case error
  }

  package let functions: FunctionTable
  package let options: Options
  private var templates: StringMap<ParsedTemplate> = [:]

  package init(functions: FunctionTable = FunctionTable(), options: Options = Options()) {
    self.functions = functions
    self.options = options
  }

  subscript(name: String) -> ParsedTemplate? { templates[name] }

  /// Adds a template and all that it defines. They replace templates of the same name, but an empty one replaces
  /// nothing: so files that only define others can be parsed under any name.
  /// - Throws: for syntax errors and unknown functions. The set does not change then.
  package mutating func parse(_ name: String, _ text: String) throws(TemplateError) {
    let source = TemplateSource(name: name, bytes: Array(text.utf8))
    let definitions = try Parser.parse(source, functions: functions, options: options)
    for template in definitions where templates[template.name] == nil || !template.isEmpty {
      templates[template.name] = template
    }
  }

  /// - Parameter data: what the template sees as `.` and `$`.
  package func render(
    _ name: String, _ data: TemplateValue, limits: TemplateLimits = .default
  ) throws(TemplateError) -> ByteString { try TemplateExecution(self, limits).render(name, data) }

  /// Renders one of several templates that share a budget.
  /// - Parameter missing: gets the actions that have printed `<no value>`.
  package func render(
    _ name: String, _ data: TemplateValue, within budget: inout TemplateBudget, missing: (String) -> Void = { _ in }
  ) throws(TemplateError) -> ByteString {
    let execution = TemplateExecution(self, budget.limits)
    let text = try execution.render(name, data)
    budget.spend(steps: execution.steps, time: execution.time, outputBytes: text.bytes.count)
    execution.missingValues.forEach(missing)
    return text
  }
}
