internal import AuditAPI
internal import AuditChain
internal import Files
internal import Primitives
internal import SecretMemory

/// The options of a file device for its chain of entries.
enum ChainOptions {
  /// Nil if chaining is disabled.
  static func key(_ options: StringMap<String>) throws(AuditDeviceError) -> ChainKey? {
    let keyFile = options["chain_key_file"] ?? ""
    let chain = options["chain"] ?? ""
    guard let isChained = chain.isEmpty ? false : Bool(go: chain) else {
      throw .configuration("unable to parse \"chain\"")
    }
    if !isChained {
      if keyFile.isEmpty { return nil }
      throw .configuration("\"chain_key_file\" needs \"chain\"")
    }
    let format = options["format"] ?? ""
    if !format.isEmpty, format.lowercased() != "json" { throw .configuration("\"chain\" needs the format json") }
    if options["prefix"]?.utf8.contains(10) == true {
      throw .configuration("\"chain\" needs a prefix without line feeds")
    }
    if keyFile.isEmpty { return .plain }
    guard let key = ChainKey(try read(keyFile)) else {
      throw .configuration("\"chain_key_file\" must contain at least \(ChainKey.minimumBytes) bytes")
    }
    return key
  }

  /// Reads at most 4 KiB, unchanged.
  private static func read(_ path: String) throws(AuditDeviceError) -> SecretBytes {
    do throws(FileFailure) { return try OpenFile.reading(path).readSecret(upTo: 4096) } catch {
      throw .configuration("unable to read \"\(path)\": \(error.reason)")
    }
  }
}
