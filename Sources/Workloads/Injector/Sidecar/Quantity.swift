internal import Primitives

/// Amounts of resources in the notation of Kubernetes, such as `0.5`, `500m`, `128Mi` and `1e3`.
enum Quantity {
  private static let units: StringSet = [
    "", "n", "u", "m", "k", "M", "G", "T", "P", "E", "Ki", "Mi", "Gi", "Ti", "Pi", "Ei",
  ]

  static func checked(_ text: String, name: String) throws(InjectionError) -> String {
    guard text.isEmpty || isValid(text) else { throw .invalid(name, text, "an amount such as \"250m\" or \"64Mi\"") }
    return text
  }

  private static func isValid(_ text: String) -> Bool {
    var rest = Array(text.utf8)[...]
    if rest.first == UInt8(ascii: "+") || rest.first == UInt8(ascii: "-") { rest.removeFirst() }
    let number = rest.prefix { $0.isASCIIDigit || $0 == UInt8(ascii: ".") }
    guard number.contains(where: \.isASCIIDigit), number.filter({ !$0.isASCIIDigit }).count <= 1 else { return false }
    rest = rest.dropFirst(number.count)
    if units.contains(String(decoding: rest, as: UTF8.self)) { return true }
    guard rest.first == UInt8(ascii: "e") || rest.first == UInt8(ascii: "E") else { return false }
    return Int8(String(decoding: rest.dropFirst(), as: UTF8.self)) != nil
  }
}
