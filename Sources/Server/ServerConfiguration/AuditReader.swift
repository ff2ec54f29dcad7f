internal import HCL
internal import Primitives

/// Reads `audit "type" "path"` and `audit_files` stanzas.
struct AuditReader {
  var warnings: [String] = []

  mutating func devices(_ stanzas: [Stanza]) throws(ConfigurationError) -> [AuditDeviceConfiguration] {
    var devices: [AuditDeviceConfiguration] = []
    for stanza in stanzas {
      let device = try device(stanza)
      // As for mounts, the path of a device must not be below the path of another.
      let conflicts = devices.contains { other in
        let a = device.path + "/"
        let b = other.path + "/"
        return a.utf8.starts(with: b.utf8) || b.utf8.starts(with: a.utf8)
      }
      if conflicts { throw stanza.error("another audit device already uses this path") }
      devices.append(device)
    }
    return devices
  }

  private mutating func device(_ stanza: Stanza) throws(ConfigurationError) -> AuditDeviceConfiguration {
    warnings += try stanza.checkKeys(Self.keys)
    let type = stanza.labels.first ?? ""
    let path = (stanza.labels.count > 1 ? stanza.labels[1] : "").trimming("/")
    guard ["file", "http", "socket", "syslog"].contains(type) else {
      throw stanza.error("unknown audit device type: use \"file\", \"http\", \"socket\" or \"syslog\"")
    }
    if path.isEmpty || path.utf8.contains(where: { $0 <= 0x20 || $0 == 0x7F }) {
      throw stanza.error("the second label must be a path")
    }
    var device = AuditDeviceConfiguration(type: type, path: String(path))
    device.description = try stanza.string("description") ?? ""
    device.isLocal = try stanza.bool("local") ?? false
    device.options = try stanza.stringMap("options")
    device.isOnlyForNewServers = try stanza.bool("only_new_servers") ?? false
    device.files = try files(stanza.stanzas("audit_files", labels: 0))
    if device.files != nil, type != "file" {
      throw stanza.error("\"audit_files\" needs a device of the type \"file\"", at: "audit_files")
    }
    return device
  }

  /// Nil if there is no stanza.
  mutating func files(_ stanzas: [Stanza]) throws(ConfigurationError) -> AuditFilesConfiguration? {
    if stanzas.isEmpty { return nil }
    var files = AuditFilesConfiguration()
    for stanza in stanzas {
      warnings += try stanza.checkKeys(Self.fileKeys)
      files.rotateBytes = try stanza.size("rotate_bytes", in: 0 ... .max) ?? files.rotateBytes
      files.rotateDuration = try stanza.duration("rotate_duration") ?? files.rotateDuration
      files.compress = try stanza.bool("compress") ?? files.compress
      files.reserveBytes = try stanza.size("reserve_bytes", in: 0 ... .max) ?? files.reserveBytes
      files.maxSpacePercent = try stanza.int("max_space_percent", in: 0...90) ?? files.maxSpacePercent
      guard let age = try stanza.duration("delete_after") else { continue }
      // A number without a unit means seconds, which is easily confused with days.
      if age < .hours(24) { throw stanza.error("\"delete_after\" must be at least 24h", at: "delete_after") }
      files.deleteAfter = age
    }
    return files
  }

  static let keys = keySupport(
    used: [
      "description": "A text for the list of audit devices.",
      "local": "The value of `local` in the list of audit devices. Default: `false`.",
      "options": "The options of the device, such as `file_path`, as for `coffer audit enable`.",
      "only_new_servers": "A server that was initialized without this stanza ignores it. Default: `false`.",
      "audit_files": "A stanza that replaces the server's `audit_files` for this device. It is read at the start.",
    ])
  static let fileKeys = keySupport(
    used: [
      "rotate_bytes": "The size at which a new file begins. 0 means no limit. Default: 100 MiB.",
      "rotate_duration": "The age at which a new file begins. 0 means no limit. Default: 24h.",
      "compress": "Compresses rotated files with gzip, except for the newest one. Default: `true`.",
      "delete_after": "Deletes a file when all its entries are older. At least 24h. Default: never.",
      "max_space_percent": """
      The share of the space that a log may use, of its own and the free space together. Beyond it, the oldest files \
      are deleted, even before `delete_after`. At most 90. Default: 0, which means no limit.
      """,
      "reserve_bytes": "Disk space that is held back for a full volume. 0 is none. Default: 64 MiB.",
    ])
}
