package import EngineAPI
internal import JSONText
internal import Primitives

/// The options of a built-in engine's mount. It stores and returns all, but engines read only `version`.
package struct MountOptions: Record {
  private static let ofKV: [String] = ["cas_required", "max_versions", "delete_version_after"]
  private static let ofTuning: [String] = ["default_lease_ttl", "max_lease_ttl"]
  /// For recognising misspelt ones.
  package static let names: [String] = ["version"] + ofKV + ofTuning

  private var values: StringMap<String> = [:]

  package init() {}
  package init(of entry: MountEntry) { values = entry.options ?? [:] }

  package static let schema: RecordSchema<MountOptions> = RecordSchema("a mount") { mount in
    mount.field(\.values, "options", "The options.")
    mount.otherValues { options, name in options.values[name].map { .string($0) } }
    for name in ofKV + ofTuning {
      let place =
        ofKV.contains(name)
        ? "write it to MOUNT/config of KV version 2 (in Terraform: vault_kv_secret_backend_v2)"
        : "tune the setting of this name"
      mount.contradiction(
        name, in: "options", "in a mount's options",
        cure: "\(place). A stored option goes with: coffer secrets tune -options=\(name)= MOUNT"
      ) { !["", "0", "0s", "false"].contains($0.values[name] ?? "") }
    }
  }
}
