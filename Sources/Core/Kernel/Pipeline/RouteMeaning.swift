internal import AccessPolicy
internal import EngineAPI
internal import JSONText
internal import Primitives

/// Tells the policies what a route declares.
extension RouteMatch {
  /// Everything but the other paths, which need the request.
  func meaning(in engine: MountedEngine, at mountPoint: String, isList: Bool) -> RequestMeaning {
    var meaning = spelling(at: mountPoint, isList: isList)
    if !route.traits.contains(.freeFields) { meaning.parameters = Declarations(route: route, captures: captures) }
    if !route.otherNames.isEmpty {
      meaning.otherNames = otherNames.map { Self.other($0, in: engine, at: mountPoint, isList: isList) }
    }
    return meaning
  }

  func otherPaths(of call: @autoclosure () -> Call, in engine: MountedEngine) throws -> [RequestMeaning.OtherPath] {
    guard let otherPaths = route.otherPaths else { return [] }
    let call = call()
    return try otherPaths(call).map {
      Self.other($0, in: engine, at: call.mountPoint, isList: call.operation.listsNames)
    }
  }

  private static func other(
    _ path: String, in engine: MountedEngine, at mountPoint: String, isList: Bool
  ) -> RequestMeaning.OtherPath {
    let match = try? engine.match(path, isList: isList)
    let whole = mountPoint + (match?.path ?? path)
    return RequestMeaning.OtherPath(
      isList && !whole.hasSuffix("/") ? whole + "/" : whole,
      meaning: match?.spelling(at: mountPoint, isList: isList) ?? RequestMeaning())
  }

  private func spelling(at mountPoint: String, isList: Bool) -> RequestMeaning {
    var meaning = RequestMeaning()
    if form == .exact && route.otherNames.isEmpty { return meaning }
    func slashes(_ text: String) -> Int { text.utf8.count { $0 == UInt8(ascii: "/") } }
    let first = slashes(mountPoint)
    var names: [Int] = []
    meaning.fixedBytes = mountPoint.utf8.count
    for (index, segment) in route.pattern.segments.enumerated() {
      switch segment {
      case .literal(let text): if names.isEmpty { meaning.fixedBytes += text.utf8.count + 1 }
      case .name, .any: names.append(first + index)
      case .rest(let name, _): names += (first + index)...(first + index + slashes(captures[name] ?? ""))
      }
    }
    if form.contains(.lowercased) { meaning.caselessSegments = names }
    meaning.slashIsOptional = form.contains(.withoutEmptySegments) && !names.isEmpty && !isList
    return meaning
  }
}

private final class Declarations: ParameterDeclarations {
  let route: MountedEngine.BoundRoute
  let captures: StringMap<String>

  init(route: MountedEngine.BoundRoute, captures: StringMap<String>) {
    self.route = route
    self.captures = captures
  }

  var valuesInPath: [JSONObject.Member] {
    route.fields.filter { $0.currentName != nil }.compactMap { field in
      captures[field.name].map { JSONObject.Member(name: field.name, value: .string($0)) }
    }
  }

  func parameter(_ name: String) -> DeclaredParameter? {
    let fields = route.fields
    guard let field = fields.first(where: { $0.name == name }) else { return nil }
    let current = field.currentName ?? name
    let synonyms = fields.filter { $0.name != name && ($0.currentName ?? $0.name) == current }.map(\.name)
    let shape: DeclaredParameter.Shape =
      switch field.kind {
      case .bool, .int, .double, .duration: .single
      case .string where field.isTTL: .single
      case .string: field.isFreeText || field.isSecret ? .freeText : .text
      case .strings, .ints, .keyValues: .list
      case .object, .any: .untyped
      }
    return DeclaredParameter(
      shape, synonyms: synonyms, currentName: field.currentName, holdsFields: field.holdsFields,
      fieldsOfItems: field.fieldsOfItems, ignoresEmptyText: !route.operations.contains(.read),
      convert: { [kind = field.kind, isTTL = field.isTTL] in isTTL ? Self.ttl($0) : kind.converted($0) })
  }

  /// Nil for an empty text, which changes nothing.
  private static func ttl(_ raw: JSONValue) -> JSONValue? {
    guard let text = FieldKind.string.converted(raw)?.stringValue, !text.isEmpty else { return nil }
    return (text == "system" ? .zero : TimeSpan(api: text)).map { .int($0.nanoseconds) }
  }
}
