internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import Tokens

/// The roles, users and mappings of one auth method, read through its own routes.
struct AuthMethodHolders {
  let layout: AuthMethodLayout
  private let mount: Mount
  private(set) var all: [PolicyHolder] = []
  /// Those that apply to every login.
  private(set) var common: [PolicyHolder] = []
  /// Users by their name and roles by their role ID, as `key` spells them.
  private(set) var byAlias: StringMap<PolicyHolder> = [:]
  private(set) var groupMappings: StringMap<PolicyHolder> = [:]
  /// False if something could not be read, or not in time.
  private(set) var isComplete: Bool = true
  private var isCaseSensitive: Bool = false

  /// Nil for an unknown type, and for a plugin.
  /// - Parameter policyNames: those that the patterns of token roles are compared with.
  init?(_ mount: Mount, policyNames: [String], until deadline: Deadline, _ call: Call) {
    guard let layout = AuthMethodLayout(mount) else { return nil }
    self.layout = layout
    self.mount = mount
    if layout.folders.contains(where: { $0.kind == .groupMapping }), let fields = ask(.read, "config", call) {
      isCaseSensitive = fields["case_sensitive_names"] == true
      common = [Self.holder(.authMethod, mount.entry.path, at: "config", of: mount, fields, policyNames)]
      all = common
    }
    for (folder, kind) in layout.folders {
      for name in ask(.list, folder, call)?.texts("keys") ?? [] {
        guard !deadline.hasPassed, let fields = ask(.read, folder + name, call) else {
          isComplete = false
          continue
        }
        var roleID = fields["role_id"]
        if case .appRole = layout { roleID = ask(.read, folder + name + "/role-id", call)?["role_id"] }
        add(Self.holder(kind, name, at: folder + name, of: mount, fields, policyNames), roleID: roleID?.stringValue)
      }
    }
  }

  func key(_ name: String) -> String { isCaseSensitive ? name : name.lowercased() }

  private mutating func add(_ holder: PolicyHolder, roleID: String?) {
    all.append(holder)
    if case .github = layout, holder.name == "default" {
      common.append(holder)
    } else if holder.kind == .groupMapping {
      groupMappings[key(holder.name)] = holder
    } else if let alias = holder.kind == .user ? holder.name : roleID {
      // Role IDs can differ only in their case. Then it is open which role an alias belongs to.
      if byAlias[key(alias)] != nil { isComplete = false }
      byAlias[key(alias)] = holder
    }
  }

  /// One damaged record must not hide all others.
  private mutating func ask(_ operation: Operation, _ path: String, _ call: Call) -> JSONObject? {
    do {
      let namespace = try call.namespace
      if namespace.mounts.resolve(mount.entry.requestPath)?.mount !== mount { isComplete = false }
      return try namespace.ask(operation, mount.entry.requestPath + path, for: call)
    } catch {
      isComplete = false
      return nil
    }
  }

  static func holder(
    _ kind: PolicyHolder.Kind, _ name: String, at path: String, of mount: Mount, _ fields: JSONObject,
    _ policyNames: [String] = []
  ) -> PolicyHolder {
    let policies: [String]
    if kind == .tokenRole {
      policies = TokenRole(name: name, fields).grantablePolicies(among: policyNames)
    } else if let withoutDefault = fields["token_no_default_policy"] {
      policies = PolicyNames.normalized(fields.texts("token_policies"), addingDefault: withoutDefault != true)
    } else {
      policies = PolicyNames.normalized(fields.texts("policies") + fields.texts("value"), addingDefault: false)
    }
    return PolicyHolder(
      kind, name: name, path: mount.entry.requestPath + path, mount: mount, policies: policies,
      details: JSONObject(members: fields.members.filter(Self.tellsWhoLogsIn)),
      audience: kind == .role ? Audience(methodType: mount.type.name) { fields } : nil)
  }

  private static func tellsWhoLogsIn(_ field: JSONObject.Member) -> Bool {
    let value = field.value
    if value.stringValue?.isEmpty ?? value.arrayValue?.isEmpty ?? value.objectValue?.isEmpty ?? true { return false }
    return (field.name.hasPrefix("bound_") && field.name != "bound_claims_type")
      || ["alias_name_source", "allowed_common_names", "allowed_entity_aliases", "groups"].contains(field.name)
  }
}

extension AuthMethodLayout {
  fileprivate var folders: [(path: String, kind: PolicyHolder.Kind)] {
    switch self {
    case .userpass: [("users/", .user)]
    case .ldap: [("users/", .user), ("groups/", .groupMapping)]
    case .github: [("map/users/", .user), ("map/teams/", .groupMapping)]
    case .token: [("roles/", .tokenRole)]
    case .appRole, .kubernetes, .roles: roleFolder.map { [($0, .role)] } ?? []
    }
  }
}

extension TokenRole {
  init(name: String, _ fields: JSONObject) {
    self.init(name: name)
    allowedPolicies = fields.texts("allowed_policies")
    allowedPoliciesGlob = fields.texts("allowed_policies_glob")
    disallowedPolicies = fields.texts("disallowed_policies")
    disallowedPoliciesGlob = fields.texts("disallowed_policies_glob")
    tokenPolicies = fields.texts("token_policies")
    noDefaultPolicy = fields["token_no_default_policy"] == true
  }
}

extension JSONObject {
  /// The items of a list, or of a text with commas.
  func texts(_ name: String) -> [String] {
    self[name]?.arrayValue?.compactMap(\.stringValue)
      ?? (self[name]?.stringValue ?? "").split(separator: ",").map(String.init)
  }
}
