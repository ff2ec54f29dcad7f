internal import JSONText
internal import Primitives

/// Cuts the stream of a watch into lines and reads their events.
struct WatchLines {
  enum Item {
    case event(WatchEvent, version: String)
    case bookmark(version: String)
    case error(KubernetesError)
  }

  private static let longestLine = 32 << 20

  private let scope: WatchScope
  /// The start of a line whose end has not come yet.
  private var rest: [UInt8] = []

  init(_ scope: WatchScope) { self.scope = scope }

  /// Calls `body` for each complete line, until it returns false.
  /// - Returns: whether to go on.
  mutating func read(_ bytes: ArraySlice<UInt8>, _ body: (Item) -> Bool) -> Bool {
    var start = bytes.startIndex
    while let end = bytes[start...].firstIndex(of: UInt8(ascii: "\n")) {
      let line = rest + bytes[start..<end]
      rest = []
      start = end + 1
      if !line.isEmpty, !body(item(line)) { return false }
    }
    rest += bytes[start...]
    if rest.count <= Self.longestLine { return true }
    rest = []
    return body(.error(Self.invalid("a line that is too long")))
  }

  private func item(_ line: [UInt8]) -> Item {
    guard let event = try? JSONParser.parse(line, limits: .apiServer), let object = event["object"]?.objectValue else {
      return .error(Self.invalid("a line that is not an event"))
    }
    let version = object["metadata"]?["resourceVersion"]?.stringValue ?? ""
    switch event["type"]?.stringValue {
    case "ADDED", "MODIFIED": return .event(.changed(scope.complete(object)), version: version)
    case "DELETED": return .event(.deleted(scope.complete(object)), version: version)
    case "BOOKMARK": return .bookmark(version: version)
    case "ERROR": return .error(KubernetesError(.object(object)))
    default: return .error(Self.invalid("an event of an unknown type"))
    }
  }

  /// Status 400 lets the watch begin again with a list. Otherwise it would receive the same line again.
  private static func invalid(_ what: String) -> KubernetesError {
    KubernetesError(status: 400, "the Kubernetes API server sent \(what) in a watch")
  }
}
