internal import CommandFramework
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import YAML

/// The objects of a cluster as `kubectl get` prints them, or those of manifests.
struct ExportedObjects {
  /// Exports contain Helm's records, which have up to 1 MiB each.
  private static let maxMegabytes = 1024

  private(set) var objects: [KubernetesObject] = []

  /// - Throws: an error that says where, but not what is there, because these files contain secrets.
  mutating func add(_ bytes: [UInt8], from source: String) throws(FileError) {
    if bytes.first(where: { $0 > 32 }) == UInt8(ascii: "{") {
      do throws(JSONError) { add(try JSONParser.parse(bytes, limits: .unlimited)) } catch {
        throw FileError("\(source), line \(error.line): this is not JSON")
      }
      return
    }
    for document in YAMLDocument.all(in: bytes) {
      do throws(YAMLError) {
        add(try YAMLReader.read(Array(document.text), maxMegabytes: Self.maxMegabytes))
      } catch { throw FileError("\(source), line \(document.line + error.line - 1): this is not YAML") }
    }
  }

  private mutating func add(_ value: JSONValue) {
    guard let json = value.objectValue, let kind = json["kind"]?.stringValue else { return }
    // The reader limits how deep lists can be nested.
    if kind.hasSuffix("List"), let items = json["items"]?.arrayValue { return items.forEach { add($0) } }
    var object = KubernetesObject(json)
    if object.name.namespace.isEmpty { object.metadata["namespace"] = "default" }
    objects.append(object)
  }
}
