internal import GoTemplate
internal import HCL
internal import Primitives

/// The template of `list_scan_response_keys_filter_path`. It gives the path that decides about a name in a list.
struct KeyFilter: Sendable, Equatable {
  static let key: String = "list_scan_response_keys_filter_path"
  private static let maximumSourceBytes: Int = 1024

  let source: String
  /// The complete path of the policy's namespace. The template's paths are relative to it.
  var namespace: String = ""
  private let templates: TemplateSet
  private let plain: PlainTemplate?

  /// The filter of a rule, if it has one.
  static func all(of rule: HCLBody, granting capabilities: CapabilitySet) throws(HCLError) -> [KeyFilter] {
    guard let source = try rule.string(key), !source.isEmpty else { return [] }
    guard capabilities.contains(.list) else { throw HCLError(message: "\(key) needs the capability list") }
    return [try KeyFilter(source)]
  }

  private init(_ source: String) throws(HCLError) {
    guard source.utf8.count <= Self.maximumSourceBytes else {
      throw HCLError(message: "\(Self.key) is longer than \(Self.maximumSourceBytes) bytes")
    }
    var options = TemplateSet.Options()
    options.missingKey = .error
    var templates = TemplateSet(functions: Self.functions, options: options)
    do throws(TemplateError) { try templates.parse(Self.key, source) } catch {
      throw HCLError(message: "\(Self.key) is not a valid template: \(error.reason)")
    }
    self.source = source
    self.templates = templates
    plain = PlainTemplate(Self.key, in: templates)
    guard templates.features(of: Self.key).isEmpty, let first = path(of: "a", in: "folder/"),
      let second = path(of: "b", in: "folder/")
    else { throw HCLError(message: "\(Self.key) can only use .path, .key, texts, functions, variables and if") }
    guard first != second else { throw HCLError(message: "\(Self.key) must give another path for each .key") }
  }

  /// Nil if the template fails.
  func path(of name: String, in folder: String) -> String? {
    if let plain {
      return plain.render(maximumBytes: Self.limits.outputBytes) { $0 == "key" ? name : $0 == "path" ? folder : nil }
    }
    let data = TemplateMap(strings: ["key": name, "path": folder])
    return (try? templates.render(Self.key, .map(data), limits: Self.limits))?.validText
  }

  static func == (a: KeyFilter, b: KeyFilter) -> Bool { a.source == b.source && a.namespace == b.namespace }

  /// The template runs once for each name.
  private static let limits: TemplateLimits = {
    var limits = TemplateLimits()
    limits.steps = 200_000
    limits.outputBytes = 16 << 10
    limits.memoryBytes = 256 << 10
    limits.nesting = 20
    return limits
  }()

  /// None depends on time or chance, so all pages of a list agree.
  private static let functions: FunctionTable = {
    var table = FunctionTable()
    table.define("uppercase", [.string]) { call throws(TemplateError) in .string(call.text(0).uppercased()) }
    table.define("lowercase", [.string]) { call throws(TemplateError) in .string(call.text(0).lowercased()) }
    table.define("replace", [.string, .string, .string]) { call throws(TemplateError) in
      if call.text(0).isEmpty { throw TemplateError("replace: the text to replace is empty") }
      let parts = call.text(2).split(separator: call.text(0), omittingEmptySubsequences: false)
      try call.execution.allocate(bytes: parts.count * call.text(1).utf8.count)
      return .string(parts.joined(separator: call.text(1)))
    }
    return table
  }()
}
