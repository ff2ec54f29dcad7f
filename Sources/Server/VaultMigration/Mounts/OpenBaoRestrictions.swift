internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import VaultData
internal import VaultRecords

extension VaultMount {
  /// The settings that only OpenBao has, and without which a role or key would allow more. Each is named by the mount,
  /// the stored record and the setting.
  func openBaoRestrictions(in vault: OpenedVault) throws -> [String] {
    let (records, settings): ([String], [String]) =
      switch (entry.mountClass, entry.type) {
      case (.auth, _): (["cert/", "config", "role/", "user/"], ["token_strictly_bind_ip"])
      case (_, "pki"): (["role/"], ["allowed_ip_sans_cidr", "not_after_bound", "not_before_bound"])
      case (_, "transit"): (["policy/"], ["soft_deleted"])
      default: ([], [])
      }
    var names: [String] = []
    for prefix in records {
      try vault.forEach(below: folder + prefix) { name, bytes in
        // The records of a plugin can have any format.
        let record = try? VaultJSON.parse(bytes, name)
        for setting in settings {
          guard let value = record?[setting], !APIFields.isEmpty(value), value != "permit" else { continue }
          names.append("\(path)\(prefix)\(name)/\(setting)")
        }
      }
    }
    return names
  }
}
