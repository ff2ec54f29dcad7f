internal import JSONText
internal import Primitives
internal import Protobuf

/// The paths for which a plugin wants `sudo`, or no token. In a pattern, `+` is one segment, and a final `*` the rest.
struct SpecialPaths: Sendable, Equatable {
  enum Access { case token, sudo, open }

  /// Every request is compared with all patterns.
  private static let maximumBytes: Int = 64 << 10

  private var sudo: [String] = []
  private var open: [String] = []

  /// For a plugin that has not run yet.
  init() {}

  /// - Parameter reply: that of `SpecialPaths`.
  init(_ reply: ProtobufMessage) throws {
    let paths = try reply.message(1)
    sudo = paths?.texts(1) ?? []
    open = paths?.texts(2) ?? []
    guard (sudo + open).reduce(0, { $0 + $1.utf8.count + 16 }) <= Self.maximumBytes else {
      throw PluginFailure("it declares too many special paths")
    }
  }

  func access(to path: String) -> Access {
    if open.contains(where: { Self.matches($0, path) }) { return .open }
    return sudo.contains { Self.matches($0, path) } ? .sudo : .token
  }

  private static func matches(_ pattern: String, _ path: String) -> Bool {
    let slash = UInt8(ascii: "/")
    let isPrefix = pattern.utf8.last == UInt8(ascii: "*")
    let wanted = pattern.utf8.dropLast(isPrefix ? 1 : 0).split(separator: slash, omittingEmptySubsequences: false)
    var rest = path.utf8[...]
    for (index, segment) in wanted.enumerated() {
      let found = rest.prefix { $0 != slash }
      let isLast = index == wanted.count - 1
      if isLast && isPrefix { return found.starts(with: segment) }
      guard segment.elementsEqual("+".utf8) ? !found.isEmpty : segment.elementsEqual(found) else { return false }
      guard (found.endIndex == rest.endIndex) == isLast else { return false }
      rest = rest[found.endIndex...].dropFirst()
    }
    return true
  }
}

extension SpecialPaths {
  var stored: [UInt8] { JSONText(["sudo": .strings(sudo), "open": .strings(open)] as JSONObject).bytes }

  init(stored bytes: [UInt8]) {
    let record = try? JSONText(trusted: bytes).parsed()
    sudo = record?["sudo"]?.arrayValue?.compactMap(\.stringValue) ?? []
    open = record?["open"]?.arrayValue?.compactMap(\.stringValue) ?? []
  }
}
