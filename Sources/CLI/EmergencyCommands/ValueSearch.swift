internal import Client
internal import CommandFramework
internal import Commands
internal import FieldCopies
internal import JSONText
internal import Primitives

/// Has the server search for leaked values in the KV secrets of a namespace and its descendants.
struct ValueSearch {
  static let path: String = "sys/internal/find-values"
  /// A secret's other fields, such as a user name, are often the same elsewhere by chance.
  private static let shortestOfSeveral: Int = 8

  /// The KV fields in which one of the searched values was found, each as `PATH#FIELD`.
  private(set) var places: [String] = []
  /// The number of secrets that the token may not read without an approval.
  private(set) var unread: Int64 = 0
  /// The number of namespaces that were not searched, or not to their end.
  private(set) var unsearched: Int = 0

  init(for values: [JSONValue], except known: [String], _ client: APIClient) {
    let all = values.flatMap(SearchedValue.texts)
    let texts = all.filter { all.count == 1 || $0.utf8.count >= Self.shortestOfSeveral }
    if texts.isEmpty { return }
    var walk = NamespaceWalk(from: "")
    while let namespace = walk.next() {
      let inner = client.entering(namespace)
      let found = try? inner.put(Self.path, ["values": .strings(texts)])?.data
      for place in found?["places"]?.arrayValue ?? [] where !known.contains(namespace + place["secret"].cell) {
        places.append("\(namespace)\(place["secret"].cell)#\(place["field"].cell)")
      }
      unread += found?["unread"]?.int64Value ?? 0
      let knowsChildren = (try? walk.addChildren(of: namespace, inner)) != nil
      if found?["complete"] != true || !knowsChildren { unsearched += 1 }
    }
  }
}
