internal import EngineAPI
internal import Primitives

/// What a migration has converted, and what people have to know about it.
package final class MigrationReport {
  package struct Line: Sendable, Equatable {
    /// In the plural, such as `tokens`.
    package var kind: String
    package var count: Int
  }

  /// In the order in which the kinds appeared.
  package private(set) var lines: [Line] = []
  package private(set) var notes: [String] = []
  private var noted: StringSet = []
  /// The one that is being converted. Notes name it.
  var namespace: NamespacePath = .root

  package init() {}

  package func count(_ kind: String, _ count: Int = 1) {
    if let index = lines.firstIndex(where: { $0.kind == kind }) {
      lines[index].count += count
    } else {
      lines.append(Line(kind: kind, count: count))
    }
  }

  /// The same note can occur many times, but is reported once.
  package func note(_ text: String) {
    let note = namespace.isRoot ? text : "in the namespace \(namespace), \(text)"
    if noted.insert(note).inserted { notes.append(note) }
  }
}
