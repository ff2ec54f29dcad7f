internal import Primitives

/// What was copied, and what people have to do themselves.
final class CopyLog {
  private(set) var counts: [(kind: String, count: Int)] = []
  /// What the API cannot copy.
  private(set) var notes: [String] = []
  /// What should be the same on both servers, and is not.
  private(set) var differences: [String] = []
  /// The one that is being copied. Notes and differences name it.
  var namespace: String = ""

  private var place: String { namespace.isEmpty ? "" : "in the namespace \(namespace), " }

  func count(_ kind: String) {
    if let index = counts.firstIndex(where: { $0.kind == kind }) {
      counts[index].count += 1
    } else {
      counts.append((kind, 1))
    }
  }

  func note(_ text: String) { notes.append(place + text) }
  func difference(_ text: String) { differences.append(place + text) }
}
