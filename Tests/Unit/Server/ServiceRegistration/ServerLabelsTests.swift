import JSONText
import Testing

@testable import ServiceRegistration

@Suite struct ServerLabelsTests {
  @Test func labelsAreThoseThatServicesSelect() {
    var labels = ServerLabels(version: "1.21.0+coffer.0.1.0")
    (labels.isActive, labels.isInitialized, labels.isSealed) = (true, true, false)
    #expect(!labels.json.names.contains { $0.hasPrefix("openbao-") })
    labels.replacesOpenBao = true
    #expect(
      labels.json == [
        "vault-active": "true", "vault-initialized": "true", "vault-perf-standby": "false", "vault-sealed": "false",
        "vault-version": "1.21.0_coffer.0.1.0", "openbao-active": "true", "openbao-initialized": "true",
        "openbao-perf-standby": "false", "openbao-sealed": "false", "openbao-version": "1.21.0_coffer.0.1.0",
        "coffer.dev/removed": .null,
      ])
  }

  @Test(arguments: [("", ""), ("+1+", "1"), ("a b", "a_b"), (String(repeating: "é", count: 40), ""), ("1.0-", "1.0")])
  func versionsBecomeValidLabels(version: String, label: String) {
    #expect(ServerLabels.labelValue(version) == label)
  }
}
