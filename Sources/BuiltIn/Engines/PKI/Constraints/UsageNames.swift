internal import Cryptography
internal import Primitives
internal import X509

/// Converts the names of key usages. `KeyUsage` and `ExtKeyUsage` before a name, and unknown names, are ignored.
enum UsageNames {
  /// A certificate without usages allows all of them, so a misspelt name could lift the restriction.
  static let withoutKnownName: String = "without a known name"

  private static let keyUsages: StringMap<KeyUsage> = [
    "digitalsignature": .digitalSignature, "contentcommitment": .contentCommitment,
    "keyencipherment": .keyEncipherment, "dataencipherment": .dataEncipherment, "keyagreement": .keyAgreement,
    "certsign": .certificateSigning, "crlsign": .crlSigning, "encipheronly": .encipherOnly,
    "decipheronly": .decipherOnly,
  ]

  private static let server = ExtendedKeyUsage.serverAuthentication
  private static let client = ExtendedKeyUsage.clientAuthentication
  private static let code = "1.3.6.1.5.5.7.3.3"
  private static let email = "1.3.6.1.5.5.7.3.4"

  /// OCSP signing is missing: such a certificate signs OCSP responses for its issuer. Roles can name it by its object
  /// identifier.
  private static let purposes: StringMap<String> = [
    "any": ExtendedKeyUsage.any, "serverauth": server, "clientauth": client, "codesigning": code,
    "emailprotection": email, "ipsecendsystem": "1.3.6.1.5.5.7.3.5", "ipsectunnel": "1.3.6.1.5.5.7.3.6",
    "ipsecuser": "1.3.6.1.5.5.7.3.7", "timestamping": "1.3.6.1.5.5.7.3.8",
    "microsoftservergatedcrypto": "1.3.6.1.4.1.311.10.3.3",
    "netscapeservergatedcrypto": "2.16.840.1.113730.4.1",
    "microsoftcommercialcodesigning": "1.3.6.1.4.1.311.2.1.22",
    "microsoftkernelcodesigning": "1.3.6.1.4.1.311.61.1.1",
  ]

  static func keyUsage(_ names: [String]) -> KeyUsage {
    var usage: KeyUsage = []
    for name in names { usage.formUnion(keyUsages[plain(name, "keyusage")] ?? []) }
    return usage
  }

  static func purposes(of role: PKIRole) -> [String] {
    let flags = [
      (role.isForServers, server), (role.isForClients, client), (role.isForCode, code), (role.isForEmail, email),
    ]
    return purposes(role.extendedKeyUsage, ids: role.extendedKeyUsageIDs, first: flags.filter(\.0).map(\.1))
  }

  /// Object identifiers, each once.
  static func purposes(_ names: [String], ids: [String], first: [String] = []) -> [String] {
    var seen: StringSet = []
    let named = names.compactMap { purposes[plain($0, "extkeyusage")] }
    return (first + named + ids).filter { DER.objectIdentifier($0) != nil && seen.insert($0).inserted }
  }

  private static func plain(_ name: String, _ prefix: String) -> String {
    let name = name.lowercased().trimmingWhitespace()
    return name.hasPrefix(prefix) ? String(name.dropFirst(prefix.utf8.count)) : name
  }
}
