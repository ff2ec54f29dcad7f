internal import JSONText
package import KubernetesClient
internal import Primitives
internal import ResourceDefinitions
internal import YAML

/// The objects of manifests, as `helm template`, `kustomize build` or `kubectl get -o json` print them.
package struct Manifests: Sendable {
  package struct Unreadable: Error, CustomStringConvertible {
    package let description: String
  }

  package private(set) var objects: [KubernetesObject] = []
  /// For objects that name no namespace. Charts leave it to `helm install`.
  private let defaultNamespace: String

  package init(defaultNamespace: String) { self.defaultNamespace = defaultNamespace }

  /// Adds all objects of a file.
  /// - Throws: if an object that may need secrets cannot be read. Others can have anything in them.
  package mutating func add(_ bytes: [UInt8], from source: String) throws(Unreadable) {
    let text: String
    do { text = try InputText.read(bytes) } catch { throw Unreadable(description: "\(source): \(error)") }
    for document in YAMLDocument.all(in: text) {
      do throws(YAMLError) { add(try YAMLReader.read(Array(document.text))) } catch {
        guard Self.mayNeedSecrets(document.text) else { continue }
        throw Unreadable(description: "\(source), line \(document.line + error.line - 1): \(error.message)")
      }
    }
  }

  private mutating func add(_ value: JSONValue) {
    if let items = value["items"]?.arrayValue, value["kind"]?.stringValue.map({ $0.hasSuffix("List") }) ?? false {
      // `add` is called once for each level, and the reader limits the levels.
      for item in items { add(item) }
      return
    }
    guard let json = value.objectValue, json["kind"]?.stringValue != nil else { return }
    var object = KubernetesObject(json)
    if Self.clusterKinds.contains(where: { $0 == object.kind }) {
      // Kustomize gives a namespace to custom resources of the whole cluster, too. The API server ignores it.
      object.metadata["namespace"] = nil
    } else if object.name.namespace.isEmpty {
      object.metadata["namespace"] = .string(defaultNamespace)
    }
    objects.append(object)
  }

  private static let clusterKinds: [String] = (ResourceKind.types() + [.namespace]).filter { !$0.isNamespaced }.map(
    \.kind)

  private static func mayNeedSecrets(_ text: ArraySlice<UInt8>) -> Bool {
    let text = String(decoding: text, as: UTF8.self)
    return ["secrets.hashicorp.com/", "external-secrets.io/", "/agent-inject"].contains { text.contains($0) }
  }
}
