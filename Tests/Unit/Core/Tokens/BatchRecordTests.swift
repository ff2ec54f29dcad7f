import Cryptography
import EngineAPI
import JSONText
import Primitives
import SecretMemory
import Testing

@testable import Tokens

private let now = Timestamp(seconds: 1_800_000_000)

private func entry(_ edit: (inout TokenEntry) -> Void) -> TokenEntry {
  var entry = TokenEntry(type: .batch, path: "auth/token/create", policies: ["default"], creationTime: now)
  entry.displayName = "token"
  entry.ttl = .hours(768)
  entry.creationTTL = .hours(768)
  entry.expireTime = now + .hours(768)
  edit(&entry)
  return entry
}

private let parent = TokenEntry.Parent(
  key: String(repeating: "0a", count: 32), accessor: String(repeating: "a", count: 24))

private let entries = [
  entry { _ in },
  entry { $0.parent = parent },
  entry {
    $0.parent = parent
    $0.entityID = "23c261ac-e27e-409a-bb5f-77d2775dcc24"
    $0.metadata = ["username": "ann"]
  },
  entry {
    $0.metadata = [:]
    $0.policies = []
    $0.creationTTL = .minutes(1)
    $0.explicitMaxTTL = .minutes(2)
    $0.period = .minutes(3)
    $0.grantedUses = 4
    $0.boundCIDRs = ["10.0.0.0/8", "::1"]
    $0.role = "r"
    $0.loginRole = "ö"
    $0.expireTime = nil
  },
]

@Test(arguments: entries) func batchTokensContainTheirEntry(_ entry: TokenEntry) throws {
  #expect(BatchRecord.decode(BatchRecord.encode(entry)) == entry)
  let secrets = try #require(TokenSecrets([UInt8](repeating: 7, count: TokenSecrets.byteCount)))
  let text = try secrets.seal(entry, random: .system)
  #expect(secrets.open(text) == entry)
  // The length by which secret scanners recognise them.
  #expect((138...300).contains(text.utf8.count - 4))
}

@Test func truncatedOrUnknownRecordsAreRefused() {
  let bytes = BatchRecord.encode(entries[2])
  for count in 0..<30 { #expect(BatchRecord.decode(Array(bytes.prefix(count))) == nil, "\(count)") }
  #expect(BatchRecord.decode([1, 99, 0]) == nil)
  #expect(BatchRecord.decode([2]) == nil)
  #expect(BatchRecord.decode([1] + [UInt8](repeating: 0xFF, count: 30)) == nil)
}

/// Earlier versions encrypted the record format of stored tokens.
@Test func batchTokensOfEarlierVersionsStillOpen() throws {
  let secrets = [UInt8](repeating: 7, count: TokenSecrets.byteCount)
  let salt = [UInt8](repeating: 3, count: 24)
  let key = HMACKey(SecretBytes(copying: secrets[32...])).authenticate(salt)
  let sealed = try AESGCM(key: SecretBytes(copying: key)).seal(
    TokenRecord.encode(entries[2]), after: salt, nonce: [UInt8](repeating: 0, count: AESGCM.nonceBytes),
    associatedData: Array("batch token 1".utf8))
  let text = "hvb." + Base64.encode(sealed, alphabet: .url, padded: false)
  #expect(try #require(TokenSecrets(secrets)).open(text) == entries[2])
}

@Test func earlierReleasesCannotReadRestrictedTokens() throws {
  let ordinary = TokenEntry(type: .service, path: "p", policies: ["admin"], creationTime: Timestamp(seconds: 1))
  var (ofTenant, forAccess) = (ordinary, ordinary)
  ofTenant.namespaceID = try #require(NamespaceID("abc123"))
  ofTenant.cubbyholeMounts = ["namespaces/abc123/logical/c/"]
  forAccess.purpose = .access
  for entry in [ordinary, ofTenant, forAccess] {
    let record = TokenRecord.encode(entry)
    #expect(TokenRecord.decode(record, key: "") == entry)
    // They refuse a record without this member.
    #expect(String(decoding: record, as: UTF8.self).contains("\"c\":") == (entry == ordinary))
  }
}

@Test(arguments: entries) func storedRecordsContainTheirEntry(_ sparse: TokenEntry) {
  var full = sparse
  full.type = .service
  full.key = "key"
  full.accessor = "accessor"
  full.keepsEntity = true
  full.isEntityVerified = true
  full.removedEntityID = "removed"
  full.recordedCreatorID = ""
  full.inheritedLoginTime = now + .seconds(1)
  full.leaseTime = now + .seconds(2)
  full.lastRenewal = now + .seconds(3)
  full.numberOfUses = -1
  full.renewable = true
  full.cubbyholeID = "cubbyhole"
  full.methodMaxTTL = .minutes(5)
  full.methodData = ["role": "r"]
  full.hasLeases = true
  for entry in [sparse, full] { #expect(TokenRecord.decode(TokenRecord.encode(entry), key: entry.key) == entry) }
}
