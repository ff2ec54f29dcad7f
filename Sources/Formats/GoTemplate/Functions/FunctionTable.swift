package import Primitives

/// The functions that a template can call, by name. Go's own (`printf`, `index`, `eq` …) are always there; a table
/// can replace them.
///
///     var functions = FunctionTable.consulTemplate()
///     functions.define("env", [.string]) { call throws(TemplateError) in .string(environment[call.string(0).text]) }
package struct FunctionTable: Sendable {
  private var functions: StringMap<TemplateFunction> = [:]

  package init() {}

  package var names: [String] { functions.keys.sorted(by: <) }

  /// Setting a function replaces one of the same name. Nil removes it.
  package subscript(name: String) -> TemplateFunction? {
    get { functions[name] }
    set { functions[name] = newValue }
  }

  /// Adds a function, or replaces it.
  /// - Parameter rest: the type of any number of arguments after the others.
  package mutating func define(
    _ name: String, _ parameters: [ParameterType] = [], rest: ParameterType? = nil,
    _ body: @escaping TemplateFunction.Body
  ) { functions[name] = TemplateFunction(parameters, rest: rest, body: body) }

  /// Lowers the price of functions.
  /// - Parameter names: separated by white space.
  package mutating func charge(_ price: FunctionPrice, for names: String) {
    for name in names.split(whereSeparator: \.isWhitespace) { functions[String(name)]?.price = price }
  }

  /// Both tables. If both have a name, the other table's function counts.
  package func adding(_ other: FunctionTable) -> FunctionTable {
    var table = self
    table.functions.merge(other.functions) { _, new in new }
    return table
  }

  package func only(_ names: StringSet) -> FunctionTable { filtered { names.contains($0) } }
  package func without(_ names: StringSet) -> FunctionTable { filtered { !names.contains($0) } }

  package func filtered(_ isIncluded: (String) -> Bool) -> FunctionTable {
    var table = self
    table.functions = functions.filter { isIncluded($0.key) }
    return table
  }

  /// The same functions with longer names, such as `sprig_upper`.
  package func prefixed(_ prefix: String) -> FunctionTable {
    var table = FunctionTable()
    for (name, function) in functions { table.functions[prefix + name] = function }
    return table
  }
}
