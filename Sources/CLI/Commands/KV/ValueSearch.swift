package import Client
package import CommandFramework
package import JSONText
internal import Primitives

/// Searches for given values in the newest versions of all KV secrets of a namespace and its descendants.
package struct ValueSearch {
  /// The KV fields in which one of the searched values was found, each as `PATH#FIELD`.
  package private(set) var places: [String] = []
  /// The number of secrets and namespaces that were not searched, because the token could list but not read them.
  package private(set) var unread: Int = 0

  package init(for values: [JSONValue], except known: [String], _ call: Invocation, _ client: APIClient) {
    let texts = values.map { $0.plainText.trimmingWhitespace() }.filter { !$0.isEmpty }
    if texts.isEmpty { return }
    var walk = NamespaceWalk(from: "")
    while let namespace = walk.next() {
      let inner = client.entering(namespace)
      do throws(CommandFailure) {
        try search(namespace, for: texts, except: known, call, inner)
        try call.attempt { () throws(APIError) in try walk.addChildren(of: namespace, inner) }
      } catch { unread += 1 }
    }
  }

  private mutating func search(
    _ namespace: String, for texts: [String], except known: [String], _ call: Invocation, _ client: APIClient
  ) throws(CommandFailure) {
    let mounts = try call.attempt { () throws(APIError) in try client.read("sys/internal/ui/mounts") }
    for mount in mounts?.data?["secret"]?.objectValue?.members ?? [] where mount.value["type"] == "kv" {
      let root = KVPath(
        mount: mount.name.trimming("/"), isVersioned: mount.value["options"]?["version"] == "2", key: "")
      let tree = KVTree(root: root, client: client)
      for key in try tree.visibleKeys(below: "", call)
      where !known.contains(where: { $0 == "\(namespace)\(root.mount)/\(key)" }) {
        let data: JSONObject?
        do { data = try tree.client.read(root.api("data", key))?.data } catch {
          unread += 1
          continue
        }
        for field in (root.isVersioned ? data?["data"]?.objectValue : data)?.members ?? []
        where texts.contains(where: { KVFindCommand.holds(field.value, $0) }) {
          places.append("\(namespace)\(root.mount)/\(key)#\(field.name)")
        }
      }
    }
  }
}
