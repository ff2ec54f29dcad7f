internal import EngineAPI
internal import Primitives

/// A role with `key_type=otp`, which creates one-time passwords. It stores lists as the request contained them.
struct PasswordRole: Record {
  private static let defaultPort: Int64 = 22

  var users: RoleUsers = RoleUsers()
  var machines: Machines = Machines()
  var port: Int64 = defaultPort
  var ttl: TimeSpan = .zero
  var maxTTL: TimeSpan = .zero

  static let schema: RecordSchema<PasswordRole> = RecordSchema("an SSH role", durations: .seconds) { role in
    // Clients do not expect the flags in roles without templates.
    role.include(\.users, RoleUsers.schema(templateFlags: .unlessDefault))
    role.rule { role, _ in
      if role.users.defaultName.isEmpty { throw EngineError.invalid("missing default user") }
    }
    role.include(\.machines)
    // Clients that always send all fields send 0 for the default.
    role.field(\.port, "port", "otp: the SSH port that responses contain. 22 by default.")
      .adjusted { $0 == 0 ? defaultPort : $0 }.checked("port must be from 1 to 65535") { (1...65535).contains($0) }
    role.field(\.ttl, "ttl", "The TTL of one-time passwords, and of certificates if the request contains none.")
      .stored(.unlessDefault).shown(.unlessDefault)
    role.field(\.maxTTL, "max_ttl", "The maximum TTL of certificates and one-time passwords.")
      .stored(.unlessDefault).shown(.unlessDefault)
    role.rule { role, _ in try role.checkTemplates() }
  }

  /// How long a new password is valid.
  func lifetime(_ settings: MountSettings) -> TimeSpan {
    min(ttl > .zero ? ttl : settings.defaultTTL, maxTTL > .zero ? maxTTL : settings.maxTTL, settings.maxTTL)
  }

  private func checkTemplates() throws(EngineError) {
    let templates =
      (users.defaultIsTemplate ? [users.defaultName] : [])
      + (users.allowedIsTemplate ? NameList.split(users.allowed) : [])
    for text in templates where TextTemplate(text) == nil {
      throw .invalid("default_user or allowed_users contains a template with unbalanced braces")
    }
  }
}

/// The machines for which a role creates passwords.
struct Machines: Record {
  var blocks: String = ""
  var excludedBlocks: String = ""

  static let schema: RecordSchema<Machines> = RecordSchema("an SSH role") { machines in
    machines.field(\.blocks, "cidr_list", "otp: the CIDR blocks of the machines, separated by commas.")
    machines.field(\.excludedBlocks, "exclude_cidr_list", "otp: the CIDR blocks to exclude from cidr_list.")
    machines.rule { machines, _ in
      try checkBlocks(machines.blocks, of: "cidr_list")
      try checkBlocks(machines.excludedBlocks, of: "exclude_cidr_list entry")
    }
  }

  private static func checkBlocks(_ list: String, of field: String) throws(EngineError) {
    for block in NameList.split(list) where !block.contains("/") || AddressBlock(block) == nil {
      throw .list(status: 400, ["failed to validate \(field): invalid CIDR address: \(block)"])
    }
  }

  /// Whether the role's CIDR lists allow passwords for the address.
  func include(_ address: String) -> Bool {
    Self.contain(blocks, address) && !Self.contain(excludedBlocks, address)
  }

  private static func contain(_ list: String, _ address: String) -> Bool {
    NameList.split(list).contains { AddressBlock($0)?.contains(address) ?? false }
  }
}
