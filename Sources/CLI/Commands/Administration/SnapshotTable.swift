package import CommandFramework
package import JSONText
internal import Primitives

/// Prints a list of snapshot files for people.
package enum SnapshotTable {
  /// The route whose response has such a list in `files`.
  static let route: String = "sys/storage/raft/snapshot-auto/files/"

  package static func print(_ files: [JSONValue], _ call: Invocation, _ output: Output) {
    let now = call.environment.clock.now()
    let rows = files.map { file -> [String] in
      let time = file["time"]?.stringValue.flatMap { Timestamp(rfc3339: $0) }
      let age = time.map { TimeSpan.seconds((now - $0).seconds).goDescription }
      return [time?.rfc3339, age, file["cluster"]?.stringValue, file["url"]?.stringValue].map {
        PlainText.oneLine($0 ?? "")
      }
    }
    output.line(Table.text(header: ["Taken", "Age", "Cluster", "Snapshot"], rows: rows))
  }
}
