internal import GoTemplate
internal import Primitives

extension Sprig {
  static func definePaths(_ table: inout FunctionTable) {
    func define(_ name: String, _ transform: @escaping @Sendable (String) -> TemplateValue) {
      for name in [name, "os" + name.prefix(1).uppercased() + name.dropFirst()] {
        table.define(name, [.string]) { call throws(TemplateError) in transform(call.text(0)) }
      }
    }
    define("base") { .string(FilePath.base($0)) }
    define("dir") { .string(FilePath.directory($0)) }
    define("clean") { .string(FilePath.clean($0)) }
    define("ext") { .string(FilePath.fileExtension($0)) }
    define("isAbs") { .bool($0.hasPrefix("/")) }
    table.define("urlParse", [.string]) { call throws(TemplateError) in
      .map(try URLParts(parsing: call.text(0)).map)
    }
    table.define("urlJoin", [.map]) { call throws(TemplateError) in
      .string(try URLParts(call.map(0), call).text)
    }
  }
}

/// Paths with slashes, as Go's package path treats them.
enum FilePath {
  static func clean(_ path: String) -> String {
    let isAbsolute = path.hasPrefix("/")
    var parts: [Substring] = []
    for part in path.split(separator: "/") where part != "." {
      if part != ".." {
        parts.append(part)
      } else if let last = parts.last, last != ".." {
        parts.removeLast()
      } else if !isAbsolute {
        parts.append(part)
      }
    }
    let text = (isAbsolute ? "/" : "") + parts.joined(separator: "/")
    return text.isEmpty ? "." : text
  }

  static func directory(_ path: String) -> String {
    guard let slash = path.lastIndex(of: "/") else { return "." }
    return clean(String(path[...slash]))
  }

  static func base(_ path: String) -> String {
    if path.isEmpty { return "." }
    return path.split(separator: "/").last.map { String($0) } ?? "/"
  }

  static func fileExtension(_ path: String) -> String {
    let name = path.split(separator: "/", omittingEmptySubsequences: false).last ?? ""
    return name.lastIndex(of: ".").map { String(name[$0...]) } ?? ""
  }
}
