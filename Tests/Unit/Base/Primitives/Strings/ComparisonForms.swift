/// The ways in which Swift code compares two strings. It imports nothing, because a system test builds it for arm64.
enum ComparisonForms {
  private struct Named: Hashable {
    var name = ""
    var list: [String] = []
    var optional: String?
  }

  static func thatCallEqual(_ a: String, _ b: String) -> [String] { results(a, b).filter(\.value).keys.sorted() }

  static func results(_ a: String, _ b: String) -> [String: Bool] {
    let (left, right) = ([a], [b])
    var results: [String: Bool] = [:]
    results["=="] = a == b
    results["!="] = !(a != b)
    results["<"] = !(a < b) && !(b < a)
    results["substrings"] = a[...] == b[...]
    results["string and substring"] = a == b[...]
    results["optional"] = a as String? == b
    results["optional substring"] = a[...] as Substring? == b[...]
    results["arrays"] = left == right
    results["slices"] = left[...] == right[...]
    results["optional array"] = left as [String]? == [b]
    results["mapped arrays"] = left.map { $0 } == right.map { $0 }
    results["prefix of an array"] = Array(left.prefix(1)) == right
    results["tuples"] = (a, 1) == (b, 1)
    results["array contains"] = left.contains(b)
    results["first index"] = left.firstIndex(of: b) != nil
    results["last index"] = left.lastIndex(of: b) != nil
    results["equal elements"] = left.elementsEqual(right)
    results["array starts with"] = left.starts(with: right)
    results["string starts with"] = a.starts(with: b)
    results["equal characters"] = a.elementsEqual(b)
    results["has prefix"] = a.hasPrefix(b)
    results["has suffix"] = a.hasSuffix(b)
    results["string contains"] = a.contains(b)
    results["dictionary key"] = [a: 1][b] != nil
    results["set"] = Set(left).contains(b)
    results["generic"] = areEqual(a, b)
    results["generic, nested"] = areEqual([left], [right])
    results["generic set"] = areOneElement(a, b)
    results["generic set of substrings"] = areOneElement(a[...], b[...])
    results["any hashable"] = AnyHashable(a) == AnyHashable(b)
    results["synthesised"] = Named(name: a) == Named(name: b)
    results["synthesised hash"] = areOneElement(Named(list: left, optional: a), Named(list: right, optional: b))
    results["characters"] = Array(a) == Array(b)
    results["range"] = (a...a).contains(b)
    results["dictionary value"] = ["x": a] == ["x": b]
    results["hash value"] = a.hashValue == b.hashValue
    switch a {
    case b: results["switch"] = true
    default: results["switch"] = false
    }
    return results
  }

  @inline(never) private static func areEqual<Value: Equatable>(_ a: Value, _ b: Value) -> Bool { a == b }
  @inline(never) private static func areOneElement<Value: Hashable>(_ a: Value, _ b: Value) -> Bool {
    Set([a, b]).count == 1
  }
}
