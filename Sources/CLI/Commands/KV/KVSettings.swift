// `make reference` generates this file from the routes of the KV engine.
internal import Primitives

/// The settings in the metadata of a KV secret. A copy or a move keeps them.
let kvSettings: [String] = [
  "max_versions",
  "cas_required",
  "delete_version_after",
  "custom_metadata",
]
