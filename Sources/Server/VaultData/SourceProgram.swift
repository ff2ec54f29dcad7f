internal import Primitives

/// The program that has written the data. The paths of the entries tell, so no key is needed.
package enum SourceProgram: String, Sendable, CustomStringConvertible {
  case vault = "Vault"
  case openBao = "OpenBao"

  /// Vault writes this entry anew each time it is unsealed. OpenBao never does.
  package static let featureFlags: String = "core/cluster/feature-flags"

  package init(of source: any EntrySource) throws {
    // Since version 2.2, OpenBao moves the root key from the first path to the second.
    guard try source.value("core/master") != nil else {
      self = try source.value("core/root-key") == nil ? .vault : .openBao
      return
    }
    var hasRunVersion2 = false
    try source.forEach(below: "core/versions/2.") { _, _ in hasRunVersion2 = true }
    self = try hasRunVersion2 && source.value(Self.featureFlags) == nil ? .openBao : .vault
  }

  package var description: String { rawValue }
  /// The name of its command line.
  package var command: String { self == .vault ? "vault" : "bao" }
}
