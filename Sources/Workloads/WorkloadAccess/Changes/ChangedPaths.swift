internal import JSONText
package import Primitives

/// Reads a stream of events, and finds the paths at which a reader would now get another secret.
package struct ChangedPaths {
  /// Below `/v1/`. The query names the paths.
  package static let subscription = "sys/events/subscribe/kv*"
  /// The server sends an empty line every 20 seconds.
  package static let longestSilence = TimeSpan.seconds(65)

  /// Longer lines are no events.
  private static let limit = 1 << 20
  private var line: [UInt8] = []

  private let namespace: String

  /// - Parameter namespace: of the subscription, such as `a/b/`. Paths are relative to it.
  package init(namespace: String) { self.namespace = namespace }

  package mutating func add(_ bytes: ArraySlice<UInt8>) -> [String] {
    var paths: [String] = []
    for byte in bytes {
      if byte == UInt8(ascii: "\n") {
        if let path = path(line) { paths.append(path) }
        line = []
      } else if line.count < Self.limit {
        line.append(byte)
      }
    }
    return paths
  }

  private func path(_ line: [UInt8]) -> String? {
    guard !line.isEmpty, let event = try? JSONParser.parse(line), let metadata = event["data"]?["event"]?["metadata"],
      metadata["modified"] == "true"
    else { return nil }
    let below: String = event["data"]?["namespace"]?.stringValue?.after(prefix: namespace).map { String($0) } ?? ""
    return (metadata["data_path"]?.stringValue ?? metadata["path"]?.stringValue).map { below + $0 }
  }
}
