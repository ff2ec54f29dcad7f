internal import JSONText
internal import Primitives

/// A list of changes to a JSON value (RFC 6902).
struct JSONPatch {
  struct Failure: Error, CustomStringConvertible {
    let description: String
    init(_ description: String) { self.description = description }
  }

  private struct Operation {
    let name: String
    let path: [String]
    let source: [String]
    let value: JSONValue?
  }

  /// Copies of copies grow exponentially.
  private static let maxValues = 20_000
  private static let maxDepth = 50
  private static let maxOperations = 1000

  private let operations: [Operation]

  init(_ text: String) throws(Failure) {
    let parsed: JSONValue
    do throws(JSONError) { parsed = try JSONParser.parse(text, limits: AdmissionReview.limits) } catch {
      throw Failure("\(error)")
    }
    try self.init(parsed)
  }

  init(_ value: JSONValue) throws(Failure) {
    guard let list = value.arrayValue else { throw Failure("the patch is not a list of operations") }
    if list.count > Self.maxOperations { throw Failure("the patch has too many operations") }
    var operations: [Operation] = []
    for entry in list {
      guard let name = entry["op"]?.stringValue, let path = entry["path"]?.stringValue else {
        throw Failure("an operation has no \"op\" or no \"path\"")
      }
      guard ["add", "remove", "replace", "move", "copy", "test"].contains(name) else {
        throw Failure("there is no operation \"\(name)\"")
      }
      let source = try ["move", "copy"].contains(name) ? Self.pointer(entry["from"]?.stringValue ?? "-") : []
      if ["add", "replace", "test"].contains(name) && entry["value"] == nil {
        throw Failure("the operation \"\(name)\" has no \"value\"")
      }
      operations.append(Operation(name: name, path: try Self.pointer(path), source: source, value: entry["value"]))
    }
    self.operations = operations
  }

  func applied(to document: JSONValue) throws(Failure) -> JSONValue {
    var document = document
    for operation in operations {
      switch operation.name {
      case "remove": _ = try Self.remove(operation.path[...], from: &document)
      case "move":
        if Self.text(operation.path).hasPrefix(Self.text(operation.source) + "/") {
          throw Failure("a value cannot move into itself")
        }
        let value = try Self.remove(operation.source[...], from: &document)
        try Self.set(operation.path[...], to: value, in: &document, replaces: false)
      case "copy":
        let value = try Self.value(at: operation.source, in: document)
        try Self.set(operation.path[...], to: value, in: &document, replaces: false)
      case "test":
        guard try Self.value(at: operation.path, in: document) == operation.value else {
          throw Failure("the value at \"\(Self.text(operation.path))\" is another one than the patch expects")
        }
      default:
        try Self.set(
          operation.path[...], to: operation.value ?? .null, in: &document, replaces: operation.name == "replace")
      }
      var left = Self.maxValues
      guard Self.fits(document, depth: Self.maxDepth, &left) else { throw Failure("the result is too large") }
    }
    return document
  }

  private static func fits(_ value: JSONValue, depth: Int, _ left: inout Int) -> Bool {
    left -= 1
    if left < 0 || depth == 0 { return false }
    switch value {
    case .array(let values): return values.allSatisfy { fits($0, depth: depth - 1, &left) }
    case .object(let object): return object.members.allSatisfy { fits($0.value, depth: depth - 1, &left) }
    default: return true
    }
  }

  // MARK: Pointers (RFC 6901)

  private static func pointer(_ text: String) throws(Failure) -> [String] {
    if text.isEmpty { return [] }
    guard text.hasPrefix("/") else { throw Failure("the path \"\(text)\" does not begin with a slash") }
    return text.split(separator: "/", omittingEmptySubsequences: false).dropFirst().map {
      $0.split(separator: "~1", omittingEmptySubsequences: false).joined(separator: "/").replacing("~0", with: "~")
    }
  }

  static func text(_ path: some Sequence<String>) -> String {
    path.map { "/" + $0.replacing("~", with: "~0").replacing("/", with: "~1") }.joined()
  }

  private static func index(_ token: String, below count: Int) throws(Failure) -> Int {
    guard let index = Int(token), index >= 0, index < count, token == "\(index)" else {
      throw Failure("the list has no element \"\(token)\"")
    }
    return index
  }

  private static func value(at path: [String], in document: JSONValue) throws(Failure) -> JSONValue {
    var value = document
    for token in path {
      switch value {
      case .object(let object):
        guard let member = object[token] else { throw Failure("there is nothing at \"\(text(path))\"") }
        value = member
      case .array(let values): value = values[try index(token, below: values.count)]
      default: throw Failure("there is nothing at \"\(text(path))\"")
      }
    }
    return value
  }

  private static func set(
    _ path: ArraySlice<String>, to new: JSONValue, in value: inout JSONValue, replaces: Bool
  ) throws(Failure) {
    guard let token = path.first else {
      value = new
      return
    }
    let isLast = path.count == 1
    switch value {
    case .object(var object):
      if isLast && !replaces {
        object[token] = new
      } else {
        guard var member = object[token] else { throw Failure("there is no member \"\(token)\"") }
        try set(path.dropFirst(), to: new, in: &member, replaces: replaces)
        object[token] = member
      }
      value = .object(object)
    case .array(var values):
      if isLast && !replaces {
        values.insert(new, at: token == "-" ? values.count : try index(token, below: values.count + 1))
      } else {
        try set(path.dropFirst(), to: new, in: &values[try index(token, below: values.count)], replaces: replaces)
      }
      value = .array(values)
    default: throw Failure("the parent of \"\(token)\" is neither an object nor a list")
    }
  }

  private static func remove(
    _ path: ArraySlice<String>, from value: inout JSONValue
  ) throws(Failure) -> JSONValue {
    guard let token = path.first else { throw Failure("the whole value cannot be removed") }
    switch value {
    case .object(var object):
      guard var member = object[token] else { throw Failure("there is no member \"\(token)\"") }
      var removed = member
      if path.count == 1 {
        object[token] = nil
      } else {
        removed = try remove(path.dropFirst(), from: &member)
        object[token] = member
      }
      value = .object(object)
      return removed
    case .array(var values):
      let index = try index(token, below: values.count)
      let removed = path.count == 1 ? values.remove(at: index) : try remove(path.dropFirst(), from: &values[index])
      value = .array(values)
      return removed
    default: throw Failure("the parent of \"\(token)\" is neither an object nor a list")
    }
  }
}
