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
      ("core/namespaces/Ab12Cd", .namespace, .tenantRecord), ("namespaces/Ab12Cd/", .namespace, .tenantRecord),
      ("namespaces/Ab12Cd/core/mounts/1", .mountTable, .tenantMounts), ("namespaces/", .other, .everything),
      ("namespaces/Ab12Cd/sys/policy/a", .policy, .policy), ("namespaces/Ab12Cd/logical/1/a", .mountData, nil),
      ("core/namespace-ids/Ab12Cd", .history, nil), ("namespaces/root/sys/policy/a", .other, .everything),
    ]
    for (key, keyClass, followed) in table {
      #expect(StorageKey(key).keyClass == keyClass && FollowedData(StorageKey(key)) == followed, "\(key)")
    }
  }
}
