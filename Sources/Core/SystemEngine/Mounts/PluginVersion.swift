internal import EngineAPI
internal import Primitives

/// Parses the version of an engine in a request. Each engine only has its built-in version.
enum PluginVersion {
  /// The requested version in the format of responses, for example `v1.2.0` for `1.2`.
  /// - Throws: status 400 if the version is invalid.
  static func canonical(_ text: String) throws(EngineError) -> String {
    var rest = text.hasPrefix("v") ? text.dropFirst() : text[...]
    let suffix = rest.firstIndex { $0 == "-" || $0 == "+" }.map { rest[$0...] } ?? ""
    rest = rest.dropLast(suffix.count)
    var numbers = rest.split(separator: ".", omittingEmptySubsequences: false).map(String.init)
    let isNumeric = numbers.allSatisfy { !$0.isEmpty && $0.utf8.allSatisfy { $0.isASCIIDigit } }
    let isPlain = suffix.utf8.allSatisfy { (0x21...0x7E).contains($0) }
    guard isNumeric, isPlain, suffix.count != 1 else {
      throw .invalid("version \"\(text)\" is not a valid semantic version: Malformed version: \(text)")
    }
    while numbers.count < 3 { numbers.append("0") }
    return "v" + numbers.joined(separator: ".") + suffix
  }
}
