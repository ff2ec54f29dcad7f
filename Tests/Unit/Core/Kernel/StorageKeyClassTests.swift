import Testing

@testable import Kernel

struct StorageKeyClassTests {
  @Test func standbysFollowWhatTheyKeepInMemory() {
    let table: [(String, StorageKeyClass, FollowedData?)] = [
      ("logical/1/sys/token/a", .mountData, nil), ("auth/1/role/a", .mountData, nil),
      ("sys/token/a", .token, .token), ("sys/lease/a", .lease, nil), ("sys/policy/a", .policy, .policy),
      ("identity/group/a", .identity, .identity), ("identity/mfa/method/a", .secondFactor, nil),
      ("core/keyring-root", .keyring, nil), (StoragePaths.trustedTime, .consensus, nil),
      (StoragePaths.sealConfiguration, .seal, .everything), ("core/mounts/1", .mountTable, .everything),
      ("core/audit/a", .other, .everything), ("sys/", .other, .everything), ("", .other, .everything),
    ]
    for (key, keyClass, followed) in table {
      #expect(StorageKeyClass(key) == keyClass && FollowedData(keyClass) == followed, "\(key)")
    }
  }
}
