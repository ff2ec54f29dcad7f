package import JSONText
internal import Primitives

/// An upper bound on how much of a JSON value a policy's parameter rules have to examine.
struct ValueSize {
  private(set) var bytes: Int = 0
  /// The number of JSON values, plus the extra parts of comma-separated strings, which rules compare one by one.
  private(set) var parts: Int = 0

  init(_ values: [JSONValue]) {
    var rest = values
    while let value = rest.popLast() {
      bytes = bytes + 8
      parts = parts + 1
      switch value {
      case .array(let elements): rest += elements
      case .object(let object): rest += object.members.flatMap { [.string($0.name), $0.value] }
      case .string(let text):
        bytes += text.utf8.count
        parts += text.utf8.count { $0 == UInt8(ascii: ",") }
      default: break
      }
    }
  }
}

extension ParameterRules {
  /// The maximum number of bytes that checking one request against a policy's parameter rules may compare.
  private static let budget: Int = 50_000_000

  /// Returns the name of the request parameter at which checking the parameter rules would exceed the cost budget, or
  /// nil if the request stays within it.
  func excess(in members: [JSONObject.Member], _ declarations: (any ParameterDeclarations)?) -> String? {
    var cost = 0
    return members.first { member in
      let declared = declarations?.parameter(member.name)
      let patterns = ([member.name.lowercased()] + (declared?.synonyms ?? [])).flatMap {
        (allowed[$0] ?? []) + (denied[$0] ?? [])
      }
      cost += required.count
      if patterns.isEmpty { return cost > Self.budget }
      let compared = ValueSize(declared == nil ? patterns.filter { Self.literal($0) == nil } : patterns)
      let searched = ValueSize(
        patterns.filter { $0.stringValue.map { $0.hasPrefix("*") && $0.hasSuffix("*") } ?? true })
      let value = ValueSize([member.value])
      cost += ValueSize(patterns).bytes + value.parts * compared.bytes + value.bytes * (compared.parts + searched.bytes)
      return cost > Self.budget
    }?.name
  }

  var bytes: Int {
    isEmpty ? 0 : ValueSize(Array(allowed.values.joined()) + denied.values.joined()).bytes + required.count + 1
  }
}

extension CompiledACL {
  /// Whether the ACL's decision on a request with this path and these parameters can take more than about a
  /// millisecond.
  package func takesLong(path: String, parameters: JSONObject) -> Bool {
    if let ceiling { return ceiling.takesLong(path: path, parameters: parameters) }
    if scannedRules * path.utf8.count > 20_000 { return true }
    return parameterBytes > 0 && parameterBytes * ValueSize([.object(parameters), .string(path)]).bytes > 200_000
  }
}
