internal import JSONText
package import KubernetesClient
internal import Primitives
internal import SecretMemory

/// The data of a Secret in the cluster.
extension KubernetesObject {
  package var secretData: SecretData {
    get {
      var data = SecretData()
      for member in self["data"]?.objectValue?.members ?? [] {
        let text = member.value.stringValue ?? ""
        data[member.name] = SecretBytes(copying: (try? Base64.decode(text, strayBits: true)) ?? [])
      }
      return data
    }
    set {
      let members = newValue.sorted { $0.key < $1.key }.map { entry in
        (entry.key, JSONValue.string(entry.value.withBytes { Base64.encode(Array($0)) }))
      }
      self["data"] = .object(JSONObject(members))
    }
  }

  package var isImmutable: Bool { self["immutable"]?.boolValue ?? false }

  /// Whether the data is as an ExternalSecret wrote it.
  package var isIntact: Bool {
    let hash = annotations[SecretNames.hashAnnotation]
    return labels[SecretNames.managedLabel] == "true" && hash == DataHash.ofData(secretData, .init(of: hash))
  }
}
