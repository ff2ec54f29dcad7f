internal import JSONText
package import KubernetesClient
package import Primitives

/// The only change that Coffer makes to a CRD of another installation. It needs a person's request.
extension InstalledDefinition {
  /// Makes the CRD Coffer's own, and returns when the API server serves it.
  package func adopt(_ api: any KubernetesAPI, pause: (TimeSpan) -> Void) throws(KubernetesError) {
    _ = try api.replace(.customResourceDefinition, try adopted(), subresource: "")
    try waitUntilServed(definition, api, pause)
  }

  /// The CRD as Coffer's own, with all versions that Coffer knows. Its conversion webhook goes, because that ends with
  /// the former operator.
  /// - Throws: if objects may be stored in a version that only the webhook can convert.
  func adopted() throws(KubernetesError) -> KubernetesObject {
    var adopted = object
    if hasWebhook {
      let known = definition.versions.map(\.name)
      if let version = storedVersions.first(where: { !known.contains($0) }) {
        throw KubernetesError(
          status: 0,
          "the CRD \(name) may have objects in the version \(version), which only its webhook converts: while that runs, "
            + "write all objects again, and remove \(version) from the CRD's status.storedVersions")
      }
      var spec = object.spec
      spec["conversion"] = ["strategy": "None"]
      spec["versions"] = .array(versions.filter { known.contains($0["name"]?.stringValue ?? "") })
      adopted["spec"] = .object(spec)
    }
    adopted = DefinitionMerge.union(adopted, definition.object)
    // An empty list would leave the records as they are.
    adopted.metadata["managedFields"] = [
      [
        "manager": .string(FieldManager.coffer), "operation": "Update", "apiVersion": .string(object.apiVersion),
        "fieldsType": "FieldsV1", "fieldsV1": ["f:spec": ["f:group": [:]]],
      ]
    ]
    return adopted
  }
}
