package import EngineAPI
package import JSONText
package import Primitives
internal import SecretMemory
internal import StorageAPI
internal import TokenParameters
package import VaultRecords
internal import X509

extension AWSLogins {
  /// Converts the data of a Vault's mount. Roles keep the IDs by which entities are known, and the keys of their tags.
  /// Machines that have logged in can do so again with the nonce that they have.
  package static func migrate(_ folder: VaultFolder, context: MountContext, into converted: ConvertedData) throws {
    if let record = try folder.json("config/client") {
      try converted.put(AWSClientConfiguration.key, AWSClientConfiguration(vault: record).encoded)
      converted.count("configurations")
      if record["use_sts_region_from_client"] == true {
        converted.note("set sts_region in config/client: the region of the client does not count here")
      }
    }
    if let record = try folder.json("config/identity") {
      try converted.put(IdentityConfiguration.key, IdentityConfiguration(vault: record).encoded)
    }
    try folder.folder("config/certificate/").forEachObject { name, record in
      guard let certificate = try? CertificateRecord.certificate(record["aws_public_cert"]?.stringValue ?? "") else {
        return converted.note("the certificate \(name) cannot be read: write it again")
      }
      let kind = record["type"]?.stringValue.flatMap(CertificateRecord.Kind.init) ?? .pkcs7
      try converted.put(
        CertificateRecord.folder + name, CertificateRecord(certificate: certificate, kind: kind).encoded)
    }
    try folder.folder("config/sts/").forEachObject { account, record in
      let role = AccountRole(
        arn: record["sts_role"]?.stringValue ?? "", externalID: record["external_id"]?.stringValue ?? "")
      try converted.put(AccountRole.folder + account, role.encoded)
    }
    try folder.folder("role/").forEachObject { name, record in
      guard let role = AWSRole(vault: record, newID: context.random.uuid()) else {
        return converted.note("the role \(name) cannot be read: write it again")
      }
      try converted.put(AWSRole.folder + name.lowercased(), role.encoded)
      converted.count("roles for AWS")
    }
    try migrateLists(folder, into: converted)
  }

  private static func migrateLists(_ folder: VaultFolder, into converted: ConvertedData) throws {
    for list in ExpiringList.allCases {
      guard let record = try folder.json("config/tidy/" + list.formerName) else { continue }
      // In contrast to other durations, this is in seconds.
      var settings = TidySettings(buffer: .seconds(record["safety_buffer"]?.int64Value ?? 0))
      settings.isDisabled = record["disable_periodic_tidy"] == true
      try converted.put(TidySettings.key(list), settings.encoded)
    }
    try folder.folder("whitelist/identity/").forEachObject { machine, record in
      guard let entry = AccessEntry(vault: record) else {
        return converted.note("the entry of \(machine) in identity-accesslist cannot be read")
      }
      try converted.put(AccessEntry.folder + machine, entry.encoded)
      converted.count("machines that have logged in")
    }
    try folder.folder("blacklist/roletag/").forEachObject { name, record in
      guard let tag = (try? Base64.decode(name)).flatMap({ String(validating: $0, as: UTF8.self) }),
        let created = record["creation_time"]?.vaultTime, let expires = record["expiration_time"]?.vaultTime
      else { return converted.note("deny the role tag \(name) again: its entry cannot be read") }
      try converted.put(DeniedTag.key(tag), DeniedTag(created: created, expires: expires).encoded)
      converted.count("denied role tags")
    }
  }

  /// What the method needs to renew a token that a Vault has issued.
  package static func renewalData(
    vaultData data: JSONObject, metadata: StringMap<String>
  ) -> JSONObject {
    func text(_ name: String) -> String { data[name]?.stringValue ?? "" }
    guard let machine = data["instance_id"]?.stringValue else {
      let inferred = text("inferred_entity_id")
      return AWSMethod.renewalData(
        roleName: text("role_name"), arn: text("canonical_arn"), id: text("client_user_id"),
        machine: inferred.isEmpty ? nil : inferred)
    }
    return AWSMethod.renewalData(
      roleName: metadata["role"] ?? "", machine: machine, account: text("account_id"), region: text("region"),
      tagMaxTTL: metadata["role_tag_max_ttl"].flatMap { TimeSpan(go: $0) } ?? .zero)
  }
}

extension AWSClientConfiguration {
  fileprivate init(vault record: JSONObject) {
    self.init()
    func text(_ name: String) -> String { record[name]?.stringValue ?? "" }
    accessKeyID = text("access_key")
    if !text("secret_key").isEmpty { secretKey = SecretBytes(copying: text("secret_key").utf8) }
    machinesEndpoint = text("endpoint")
    usersEndpoint = text("iam_endpoint")
    tokensEndpoint = text("sts_endpoint")
    tokensRegion = text("sts_region")
    serverID = text("iam_server_id_header_value")
    allowedHeaders = record["allowed_sts_header_values"]?.arrayValue?.compactMap { $0.stringValue?.lowercased() }
    maxRetries = record["max_retries"]?.int64Value ?? -1
  }
}

extension IdentityConfiguration {
  fileprivate init(vault record: JSONObject) {
    self.init()
    if let alias = record["iam_alias"]?.stringValue.flatMap(Alias.init) { self.alias = alias }
    if let alias = record["ec2_alias"]?.stringValue.flatMap(MachineAlias.init) { machineAlias = alias }
    // Null means the default names.
    if let names = record["iam_auth_metadata_handler"]?["auth_metadata"]?.arrayValue {
      metadata = names.compactMap(\.stringValue)
    }
    if let names = record["ec2_auth_metadata_handler"]?["auth_metadata"]?.arrayValue {
      machineMetadata = names.compactMap(\.stringValue)
    }
  }
}

extension AccessEntry {
  fileprivate init?(vault record: JSONObject) {
    guard let role = record["role"]?.stringValue, let created = record["creation_time"]?.vaultTime,
      let started = record["pending_time"]?.vaultTime
    else { return nil }
    let nonce = record["client_nonce"]?.stringValue ?? ""
    let isLast = record["disallow_reauthentication"] == true || nonce.isEmpty
    self.init(
      role: role.lowercased(), nonce: isLast ? nil : SecretBytes(copying: nonce.utf8), created: created,
      started: started)
    updated = record["last_updated_time"]?.vaultTime ?? created
    expires = record["expiration_time"]?.vaultTime ?? created
  }
}

extension AWSRole {
  /// Nil if a part of it cannot be read. To skip that part could lift a restriction.
  fileprivate init?(vault record: JSONObject, newID: String) {
    func texts(_ name: String) -> [String]? { record.vaultTexts(name + "_list", older: name) }
    let version = record["version"]?.int64Value ?? 0
    let type = record["auth_type"]?.stringValue ?? ""
    let id = record["role_id"]?.stringValue ?? ""
    guard let kind = type.isEmpty ? Kind.ec2 : Kind(rawValue: type), let token = try? TokenParameters(vault: record),
      let arns = texts("bound_iam_principal_arn"), let ids = texts("bound_iam_principal_id"),
      let accounts = texts("bound_account_id")
    else { return nil }
    self.init(id: id.isEmpty ? newID : id, kind: kind)
    self.token = token
    principalARNs = arns
    principalIDs = ids
    self.accounts = accounts
    resolvesIDs = record["resolve_aws_unique_ids"] == true
    for bound in MachineBound.allCases {
      guard let values = texts(bound.rawValue) else { return nil }
      // Until version 2, these matched the beginning of an ARN.
      let isPrefix = version < 2 && (bound == .profile || bound == .role)
      machines[bound] = isPrefix ? values.map { $0 + "*" } : values
    }
    if !(record["inferred_entity_type"]?.stringValue ?? "").isEmpty {
      inferredRegion = record["inferred_aws_region"]?.stringValue ?? ""
      if inferredRegion.isEmpty { return nil }
    }
    reauthentication.isDisallowed = record["disallow_reauthentication"] == true
    reauthentication.allowsMigration = record["allow_instance_migration"] == true
    if let key = record["role_tag"]?.stringValue, !key.isEmpty {
      guard let secret = record["hmac_key"]?.stringValue, !secret.isEmpty else { return nil }
      tag = TagSettings(key: key, secret: SecretBytes(copying: secret.utf8))
    }
  }
}
