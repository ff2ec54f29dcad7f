internal import Glibc
internal import Primitives

/// The imports and exports of a JavaScript module. This is not a parser for the language: it relies on Prettier's
/// layout, in which these statements begin a line, and refuses forms of them that it does not know.
struct ScriptModule {
  struct Import {
    let module: String
    /// What stands between `import` and the path.
    let clause: Substring
    /// What a `const` needs to declare the same names: `{ a, b: c }` or `all`. Nil if the import has none.
    let pattern: String?
  }

  let name: String
  private(set) var imports: [Import] = []
  /// The code without its `import` statements.
  private(set) var body: String

  init(name: String, source: String) throws {
    self.name = name
    let (head, statements): (String, [String]) = ("\n" + source).pieces(after: "\nimport ")
    body = head
    for statement: String in statements {
      guard case (let clause, let quoted?) = statement.cut(at: "'"), case (let path, let rest?) = quoted.cut(at: "';")
      else { throw BundleError.unsupported(name) }
      imports.append(
        Import(module: try resolve(path), clause: clause, pattern: clause.isEmpty ? nil : try pattern(for: clause)))
      body += rest
    }
  }

  private func pattern(for clause: Substring) throws -> String {
    guard clause.hasSuffix(" from ") else { throw BundleError.unsupported(name) }
    let names = String(clause.dropLast(" from ".count))
    if let whole = names.after(prefix: "* as ") { return String(whole) }
    guard names.hasPrefix("{") else { throw BundleError.unsupported(name) }
    return names.replacing(" as ", with: ": ")
  }

  /// The name of the file to which a relative path in this module leads.
  private func resolve(_ path: Substring) throws -> String {
    var folders: [Substring] = name.split(separator: "/").dropLast()
    var rest = path.after(prefix: "./") ?? path
    while let above = rest.after(prefix: "../"), folders.popLast() != nil { rest = above }
    guard path.hasPrefix("."), !rest.hasPrefix(".") else { throw BundleError.unsupported(name) }
    return (folders + [rest]).joined(separator: "/")
  }

  /// Replaces each `function('./path')` with the expression for the file that it names.
  mutating func replaceCalls(of function: String, with expression: (String) -> String) throws {
    let (head, calls): (String, [String]) = body.pieces(after: function + "('")
    body = head
    for call: String in calls {
      guard case (let path, let rest?) = call.cut(at: "')") else { throw BundleError.unsupported(name) }
      let isTypeInComment = rest.after(prefix: ".")?.first?.isUppercase ?? false
      body += isTypeInComment ? "\(function)('\(path)')" : expression(try resolve(path))
      body += rest
    }
  }

  /// Without `let`: importers get a copy of each value, and would miss an assignment.
  private static let declarations: [String] = ["const ", "function ", "async function ", "async function* ", "class "]

  /// Turns the exports into plain declarations.
  /// - Returns: their names, as `{ a, b }`.
  mutating func removeExports() throws -> String {
    let (head, exports): (String, [String]) = body.pieces(after: "\nexport ")
    let names: [Substring] = try exports.map { export in
      let declared = Self.declarations.compactMap(export.after(prefix:)).first ?? ""
      guard declared.first?.isLetter == true else { throw BundleError.unsupported(name) }
      return declared.prefix { $0 != " " && $0 != "(" }
    }
    body = ([head] + exports).joined(separator: "\n")
    return "{ \(names.joined(separator: ", ")) }"
  }
}

extension String {
  /// The text before the first marker, and that after each. `split` takes much longer for a megabyte of code.
  fileprivate func pieces(after marker: String) -> (String, [String]) {
    var pieces: [String] = []
    withCString { start in
      var rest: UnsafePointer<CChar> = start
      while let found = UnsafePointer(strstr(rest, marker)) {
        pieces.append(String(decoding: UnsafeRawBufferPointer(start: rest, count: found - rest), as: UTF8.self))
        rest = found + marker.utf8.count
      }
      pieces.append(String(cString: rest))
    }
    return (pieces.removeFirst(), pieces)
  }
}
