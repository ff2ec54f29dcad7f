package import EngineAPI
package import JSONText
package import Primitives
internal import SecretMemory
internal import StorageAPI
internal import TokenParameters
package import VaultRecords

extension GCPLogins {
  /// Converts the configuration and the roles of a Vault's mount. They keep the IDs by which entities are known.
  package static func migrate(_ folder: VaultFolder, context: MountContext, into converted: ConvertedData) throws {
    if let record = try folder.json("config") {
      try converted.put(GCPConfiguration.key, try GCPConfiguration(vault: record, converted).encoded)
      converted.count("configurations")
    }
    try folder.folder("role/").forEachObject { name, record in
      guard let role = GCPRole(vault: record, newID: context.random.uuid()) else {
        return converted.note("the role \(name) cannot be read: write it again")
      }
      if role.kind == .gce, role.accounts.isEmpty, role.projects.isEmpty {
        converted.note("the role \(name) admits machines of all customers of Google: set its bound_projects")
      }
      if role.accounts == ["*"], role.projects.isEmpty {
        converted.note("the role \(name) admits nobody until its bound_projects is set, because * would mean everybody")
      }
      try converted.put(GCPRole.folder + name.lowercased(), role.encoded)
      converted.count("roles for Google Cloud")
    }
  }

  /// What the method needs to renew a token that a Vault has issued.
  package static func renewalData(vaultMetadata metadata: StringMap<String>) -> JSONObject {
    var machine = JSONObject()
    for name in ["instance_id", "instance_name", "project_id", "zone"] {
      if let value = metadata[name] { machine[name] = .string(value) }
    }
    for name in ["project_number", "instance_creation_timestamp"] {
      if let value = metadata[name].flatMap({ Int64($0) }) { machine[name] = .int(value) }
    }
    let identity = CloudIdentity(
      account: metadata["service_account_email"].flatMap { ServiceAccountName($0) },
      accountID: metadata["service_account_id"], machine: MachineIdentity(.object(machine)))
    return GCPMethod.renewalData(of: identity, roleName: metadata["role"] ?? "")
  }
}

extension GCPConfiguration {
  fileprivate init(vault record: JSONObject, _ converted: ConvertedData) throws {
    self.init()
    if let alias = record["iam_alias"]?.stringValue.flatMap(AccountAlias.init) { self.alias = alias }
    if let alias = record["gce_alias"]?.stringValue.flatMap(MachineAlias.init) { machineAlias = alias }
    // Null means the default names.
    if let names = record["iam_auth_metadata_handler"]?["auth_metadata"]?.arrayValue {
      metadata = names.compactMap(\.stringValue)
    }
    if let names = record["gce_auth_metadata_handler"]?["auth_metadata"]?.arrayValue {
      machineMetadata = names.compactMap(\.stringValue)
    }
    var urls: StringMap<String> = [:]
    for service in GoogleCloud.Service.allCases {
      urls[service.rawValue] = record[service.rawValue + "_custom_endpoint"]?.stringValue
    }
    endpoints = try Self.endpoints(urls)
    if let file = record["credentials"]?.objectValue {
      do throws(EngineError) { credentials = try Self.credentials(JSONText(file).string) } catch {
        converted.note("write the credentials again: they are not the key file of a service account")
      }
    }
  }
}

extension GCPRole {
  /// Nil if a part of it cannot be read. To skip that part could lift a restriction.
  fileprivate init?(vault record: JSONObject, newID: String) {
    func texts(_ name: String, older: String = "") -> [String]? { record.vaultTexts(name, older: older) }
    let id = record["role_id"]?.stringValue ?? ""
    guard let kind = record["role_type"]?.stringValue.flatMap(Kind.init),
      let token = try? TokenParameters(vault: record), let accounts = texts("bound_service_accounts"),
      let projects = texts("bound_projects", older: "project_id"),
      let zones = texts("bound_zones", older: "bound_zone"),
      let regions = texts("bound_regions", older: "bound_region"),
      let groups = texts("bound_instance_groups", older: "bound_instance_group")
    else { return nil }
    self.init(id: id.isEmpty ? newID : id, kind: kind)
    self.token = token
    self.accounts = accounts
    self.projects = projects
    machines.zones = zones
    machines.regions = regions
    machines.instanceGroups = groups
    machines.labels = record["bound_labels"]?.stringMap ?? [:]
    allowsInference = record["allow_gce_inference"] == true
    addsGroupAliases = record["add_group_aliases"] == true
    if let limit = record["max_jwt_exp"]?.vaultSpan, limit > .zero { maximumExpiration = limit }
  }
}
