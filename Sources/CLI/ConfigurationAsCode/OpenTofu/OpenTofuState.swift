internal import JSONText
internal import Primitives

/// The objects that OpenTofu or Terraform manages, as a state file lists them. Reads only ids and the names of groups,
/// because state files contain secrets.
package struct OpenTofuState: Sendable {
  /// A resource's type and id, with a space between them. Files know groups only by name, so they have that instead.
  private var resources: StringMap<StringSet> = [:]

  /// Nil if the text is not a state file.
  package init?(_ text: String) {
    guard let json = try? JSONParser.parse(Array(text.utf8), limits: .unlimited),
      let list = json["resources"]?.arrayValue
    else { return nil }
    for resource in list where resource["mode"]?.stringValue == "managed" {
      let type = resource["type"]?.stringValue ?? ""
      for instance in resource["instances"]?.arrayValue ?? [] {
        guard let id = instance["attributes"]?[type == "vault_identity_group" ? "name" : "id"]?.stringValue else {
          continue
        }
        resources[type, default: []].insert(id)
      }
    }
  }

  package func manages(_ object: ConfigurationObject) -> Bool {
    guard let resource = OpenTofuResource.of(object.kind) else { return false }
    let id = object.kind.name == "group" ? object.name : resource.id(of: object)
    return OpenTofuResource.types(for: object.kind).contains { resources[$0]?.contains(id) == true }
  }
}
