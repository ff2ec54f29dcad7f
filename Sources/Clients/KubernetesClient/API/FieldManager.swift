internal import JSONText
package import Primitives

/// A program that has written fields of an object, as the API server records it in `managedFields`.
package struct FieldManager: Sendable {
  /// The name that the API server takes from the client's `User-Agent`.
  package static let coffer: String = "coffer"

  package let name: String
  /// When the program last changed the object, in whole seconds by the API server's clock.
  package let time: Timestamp?
  private let fields: JSONValue?

  fileprivate init(_ entry: JSONValue) {
    name = entry["manager"]?.stringValue ?? ""
    time = entry["time"]?.stringValue.flatMap { Timestamp(rfc3339: $0) }
    fields = entry["fieldsV1"]
  }

  package var isCoffer: Bool { name == Self.coffer }

  /// Whether the program was the last one to write this field, or a field inside it.
  package func manages(_ path: [String]) -> Bool { node(path) != nil }

  /// The names of the program's fields directly below this path.
  package func fields(in path: [String]) -> [String] {
    // The member `.` stands for the map itself.
    (node(path)?.objectValue?.names ?? []).compactMap { $0.after(prefix: "f:").map { String($0) } }
  }

  private func node(_ path: [String]) -> JSONValue? { path.reduce(fields) { $0?["f:" + $1] } }
}

extension KubernetesObject {
  /// Empty for the objects of lists and watches, which come without these records.
  package var fieldManagers: [FieldManager] { (metadata["managedFields"]?.arrayValue ?? []).map(FieldManager.init) }
}
