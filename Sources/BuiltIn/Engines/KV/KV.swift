package import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

/// The key-value secrets engine. Version 1 stores one value per key, version 2 also stores previous values.
package enum KV {
  /// The engine type `kv`. The mount option `version` is `1` (the default) or `2`.
  ///
  /// When `tune` changes the option to `2`, the kernel calls `tuned` of the mounted engine. Then it creates a new
  /// engine, because the two versions have different routes.
  package static let type = EngineType(
    name: "kv", mountClass: .secret, version: "v1.0.0+builtin.coffer", hasExpiries: true
  ) { context in
    let version = context.settings().options["version"] ?? "1"
    switch version {
    case "1": return MountedEngine(PlainSecrets(context: context))
    case "2": return MountedEngine(VersionedSecrets(context: context))
    default: throw EngineError.invalid("invalid version provided: \(version)")
    }
  }
}

/// Errors that several endpoints return.
enum KVError {
  static let upgrading = EngineError.invalid(
    "Upgrading from non-versioned to versioned data. This backend will be unavailable for a brief period and will "
      + "resume service shortly.")
  static let trailingSlash = EngineError.invalid("cannot write to a path ending in '/'")
  static let relativePath = EngineError.invalid("relative paths not supported")
  static let numberOutOfRange = EngineError.invalid("a number is beyond the range of a 64-bit float")
  static let damaged = StoreError.damaged("a key-value record cannot be read: restore it from a snapshot")
}

extension KV {
  /// The folder for the path of a list: empty, or with a slash at its end.
  static func folder(_ path: String) -> String {
    path.isEmpty || path.utf8.last == UInt8(ascii: "/") ? path : path + "/"
  }
}
