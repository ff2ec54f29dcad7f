internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

/// The roles that create passwords for any address.
extension SSHMount {
  private static let rolesField: Field<[String]> = .commaStrings(
    "roles", "The names of the roles that create passwords for any address, separated by commas.", required: true)

  static let zeroAddressRoute: Route<SSHMount> = Route(
    "config/zeroaddress", fields: [rolesField.description],
    summary: "The roles that create passwords for any address",
    help: "A write replaces the list. A role with `exclude_cidr_list` is refused.",
    otherPaths: { _, call in try (call[rolesField] ?? []).map { "roles/" + $0 } },
    [
      .read: { engine, _ in
        guard let stored = try engine.storage.get(zeroAddressKey) else { return .none }
        return .data(["roles": .strings(try zeroAddressRoles(stored.bytes))])
      },
      .update: { engine, call in try engine.writeZeroAddressRoles(call) },
      .delete: { engine, _ in
        try engine.storage.delete(zeroAddressKey)
        return .none
      },
    ])

  static func zeroAddressRoles(_ bytes: [UInt8]?) throws(StoreError) -> [String] {
    guard let bytes else { return [] }
    guard let names = (try? JSONParser.parse(bytes, limits: .unlimited))?.arrayValue else {
      throw .damaged("the list of SSH zero-address roles cannot be read: restore a snapshot")
    }
    return names.compactMap(\.stringValue)
  }

  func zeroAddressRoles() throws -> [String] { try Self.zeroAddressRoles(storage.get(Self.zeroAddressKey)?.bytes) }

  private func writeZeroAddressRoles(_ call: Call) throws -> Reply {
    let names = try (call[Self.rolesField] ?? []).distinctItems
    if names.isEmpty { throw EngineError.invalid("Missing roles") }
    try storage.transaction { transaction in
      let listed = try Self.zeroAddressRoles(transaction.get(Self.zeroAddressKey))
      for name in names {
        guard !name.contains("/"), let role = try transaction.get(Self.roleKey(name)).map({ try SSHRole($0) }) else {
          throw EngineError.invalid("Role \"\(name)\" does not exist")
        }
        guard case .password = role else {
          throw EngineError.invalid("zero-address roles can only be of key type otp")
        }
        if !listed.contains(name) { try call.refuse(role.contradictions(asZeroAddressRole: name)) }
      }
      transaction.put(Self.zeroAddressKey, JSONText(.strings(names)).bytes)
    }
    return .none
  }
}

extension SSHRole {
  func contradictions(asZeroAddressRole name: String) -> [Contradiction] {
    guard case .password(let role) = self, !role.machines.excludedBlocks.isEmpty else { return [] }
    return [
      Contradiction(
        "exclude_cidr_list", "while config/zeroaddress lists the role \(name)",
        cure: "take the role off that list, and give it cidr_list=0.0.0.0/0",
        values: [.string(role.machines.excludedBlocks)])
    ]
  }
}
