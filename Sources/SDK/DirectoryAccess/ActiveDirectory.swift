package import LDAPClient
internal import Primitives

/// Recognises Active Directory and reads its settings, starting from the root DSE (MS-ADTS, section 3.1.1.3.2).
package struct ActiveDirectory {
  private static let domainCapability: String = "1.2.840.113556.1.4.800"
  private static let lightweightCapability: String = "1.2.840.113556.1.4.1851"

  private let session: any DirectorySession
  private let isDomain: Bool

  /// Returns nil if the server is neither an Active Directory domain controller nor AD LDS.
  package init?(_ session: any DirectorySession) throws(LDAPError) {
    let capabilities = try session.entry("", attribute: "supportedCapabilities")?.texts ?? []
    self.session = session
    isDomain = capabilities.contains(Self.domainCapability)
    guard isDomain || capabilities.contains(Self.lightweightCapability) else { return nil }
  }

  /// Whether Active Directory treats `userPassword` as the login password, which its `fUserPwdSupport` flag controls.
  /// If not, `userPassword` is an ordinary attribute that users can read.
  package func logsInWithUserPassword() throws(LDAPError) -> Bool {
    let name = "CN=Directory Service,CN=Windows NT,CN=Services," + (try root("configurationNamingContext"))
    switch try session.entry(name, attribute: "dSHeuristics")?.values.first?.dropFirst(8).first {
    case nil, UInt8(ascii: "0"): return !isDomain
    case let flag: return flag != UInt8(ascii: "2")
    }
  }

  /// Returns the distinguished name of the account that logs in as `name@domain` or `DOMAIN\name`.
  func entry(ofLogin login: String) throws(LDAPError) -> String? {
    let base = try root("defaultNamingContext")
    if let entry = try only("userPrincipalName", login, below: base) { return entry.name }
    let isPrincipal = login.contains("@")
    let parts = login.split(separator: isPrincipal ? Character("@") : "\\").map(String.init)
    guard parts.count == 2 else { return nil }
    let (name, domain): (String, String) = isPrincipal ? (parts[0], parts[1]) : (parts[1], parts[0])
    // Require the login's domain to be this one: an account of a trusted domain can have the same name as a different
    // local account.
    let own = EntryName(base)
    if own?.attributes.map(\.value).joined(separator: ".").lowercased() != domain.lowercased() {
      let partitions = "CN=Partitions," + (try root("configurationNamingContext"))
      guard let named = try only("nETBIOSName", domain, below: partitions)?.texts.first,
        EntryName(named)?.normalized == own?.normalized
      else { return nil }
    }
    return try only("sAMAccountName", name, below: base)?.name
  }

  private func root(_ attribute: String) throws(LDAPError) -> String {
    try session.entry("", attribute: attribute)?.texts.first ?? ""
  }

  private func only(_ attribute: String, _ value: String, below base: String) throws(LDAPError) -> DirectoryEntry? {
    let filter = "(\(attribute)=\(SearchFilter.escape(value)))"
    let found = try session.search(DirectorySearch(base, .subtree, filter: filter, attribute: "nCName", maxEntries: 2))
    return found.count == 1 ? found.first : nil
  }
}
