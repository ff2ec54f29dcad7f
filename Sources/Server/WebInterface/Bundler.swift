internal import Primitives

/// Each case names the file.
enum BundleError: Error, Equatable {
  case missing(String)
  case cycle(String)
  case unsupported(String)
}

/// Joins files, because each request costs a browser several milliseconds.
///
/// The bundles are `app.js` and the modules in `bundles/`, in the order of their names. Each takes in all modules that
/// it imports, directly or not, and that no earlier one has. It exports one object for each, with its exports.
struct Bundler {
  private var modules: StringMap<ScriptModule> = [:]
  /// The bundle of each module that has one.
  private var homes: StringMap<String> = [:]
  private var output: StringMap<String> = [:]

  /// - Returns: files with the same names and the same behaviour, without the sheets that `style.css` has taken in.
  static func bundle(_ files: StringMap<[UInt8]>) throws -> StringMap<[UInt8]> {
    var bundler = Bundler()
    for (name, bytes) in files where name.hasSuffix(".js") {
      bundler.modules[name] = try ScriptModule(name: name, source: withoutCommentLines(bytes))
    }
    try bundler.writeModules()
    var result = files.merging(bundler.output.mapValues { Array($0.utf8) }) { $1 }
    if let sheet = files["style.css"] {
      let joined = try inlineImports(ofStyleSheet: sheet, takenFrom: &result)
      result["style.css"] = joined
    }
    return result
  }

  /// Browsers need neither explanations nor types. Comments beside code stay, because only a parser can tell them from a
  /// string.
  static func withoutCommentLines(_ source: [UInt8]) -> String {
    var isInComment = false
    let kept = source.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).filter {
      let line = $0.drop { $0 == UInt8(ascii: " ") }
      guard isInComment || line.starts(with: "/**".utf8) else { return !line.starts(with: "//".utf8) }
      let end: Int? = line.indices.dropLast().first {
        line[$0] == UInt8(ascii: "*") && line[$0 + 1] == UInt8(ascii: "/")
      }
      isInComment = end == nil
      return end.map { $0 + 2 < line.endIndex } ?? false
    }
    return String(decoding: Array(kept.joined(separator: [UInt8(ascii: "\n")])), as: UTF8.self)
  }

  private static func inlineImports(ofStyleSheet sheet: [UInt8], takenFrom files: inout StringMap<[UInt8]>) throws
    -> [UInt8]
  {
    try String(decoding: sheet, as: UTF8.self).split(separator: "\n").flatMap { line -> [UInt8] in
      guard let name = line.after(prefix: "@import '")?.cut(at: "';").before else {
        return Array("\(line)\n".utf8)
      }
      guard let content = files.removeValue(forKey: String(name)) else { throw BundleError.missing(String(name)) }
      return content
    }
  }

  private mutating func writeModules() throws {
    let bundles = modules.keys.filter { $0 == "app.js" || $0.hasPrefix("bundles/") }.sorted()
    let contents = try bundles.map { try claim($0, for: $0, importers: []) }
    for (bundle, members) in zip(bundles, contents) { try write(bundle: bundle, members: members) }
    for var module: ScriptModule in modules.values where homes[module.name] == nil {
      try redirectCalls(in: &module, servedAs: module.name)
      output[module.name] = statements(for: module.imports, in: module.name) + constants(of: module) + module.body
    }
  }

  /// Assigns a module and its imports to a bundle.
  /// - Returns: those that had none yet, in the order in which a browser would run them.
  private mutating func claim(_ name: String, for bundle: String, importers: [String]) throws -> [ScriptModule] {
    guard homes[name] == nil else { return [] }
    guard let module = modules[name] else { throw BundleError.missing(name) }
    guard !importers.contains(name) else { throw BundleError.cycle(name) }
    let earlier = try module.imports.flatMap {
      try claim($0.module, for: bundle, importers: importers + [name])
    }
    homes[name] = bundle
    return earlier + [module]
  }

  private mutating func write(bundle: String, members: [ScriptModule]) throws {
    var code = statements(for: members.flatMap(\.imports), in: bundle)
    for var module: ScriptModule in members {
      try redirectCalls(in: &module, servedAs: bundle)
      let exports = try module.removeExports()
      let object = Self.object(for: module.name)
      code += "export const \(object) = (function () {\n\(constants(of: module))\(module.body)"
      code += "\nreturn \(exports);\n})();\n"
      // Whoever asks for the module by its own address must not get a second copy of its state.
      output[module.name] =
        "import { \(object) } from \(Self.path(to: bundle, from: module.name));\nexport const \(exports) = \(object);\n"
    }
    output[bundle] = code
  }

  private func statements(for imports: [ScriptModule.Import], in file: String) -> String {
    imports.filter { homes[$0.module] != file }.map { one -> String in
      guard let home = homes[one.module] else {
        return "import \(one.clause)\(Self.path(to: one.module, from: file));\n"
      }
      return "import { \(Self.object(for: one.module)) } from \(Self.path(to: home, from: file));\n"
    }.withoutDuplicates().joined()
  }

  /// Declares the names that a module imports from bundled ones.
  private func constants(of module: ScriptModule) -> String {
    module.imports.filter { homes[$0.module] != nil }.compactMap { one in
      one.pattern.map { "const \($0) = \(Self.object(for: one.module));\n" }
    }.joined()
  }

  private func redirectCalls(in module: inout ScriptModule, servedAs file: String) throws {
    try module.replaceCalls(of: "import.meta.resolve") { "import.meta.resolve(\(Self.path(to: $0, from: file)))" }
    try module.replaceCalls(of: "import") { name in
      guard let home = homes[name] else { return "import(\(Self.path(to: name, from: file)))" }
      return "import(\(Self.path(to: home, from: file))).then((bundle) => bundle.\(Self.object(for: name)))"
    }
  }

  /// `$parts$value_row` for `parts/value-row.js`.
  private static func object(for name: String) -> String {
    "$" + String(name.dropLast(".js".count)).replacing("/", with: "$").replacing("-", with: "_")
  }

  /// A relative path in quotes.
  private static func path(to name: String, from file: String) -> String {
    let depth = file.split(separator: "/").count - 1
    return "'\(depth == 0 ? "./" : String(repeating: "../", count: depth))\(name)'"
  }
}
