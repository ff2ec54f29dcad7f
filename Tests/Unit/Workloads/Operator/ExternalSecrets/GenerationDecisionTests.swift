import ExternalSecrets
import JSONText
import KubernetesClient
import Primitives
import ResourceDefinitions
import Testing

@Suite struct GenerationDecisionTests {
  enum Source: String, CaseIterable {
    case password = #"{"sourceRef": {"generatorRef": {"kind": "Password", "name": "a"}}}"#
    case login = #"{"sourceRef": {"generatorRef": {"kind": "VaultDynamicSecret", "name": "a"}}}"#
    case store = #"{"extract": {"key": "a"}}"#
  }

  enum Fact: CaseIterable {
    case first, due, edited, renamed, damaged, limited, failed, awaitsSecret, current, outdated
  }

  private func decide(_ policy: String, _ sources: [Source], _ facts: [Fact]) throws -> GenerationDecision {
    var object = KubernetesObject(.externalSecret, ObjectName(namespace: "shop", name: "web"))
    object["spec"] = .object(
      parsed(
        #"""
        {"refreshPolicy": "\#(policy)", "refreshInterval": "1h", "secretStoreRef": {"name": "vault"},
         "dataFrom": [\#(sources.map(\.rawValue).joined(separator: ","))]}
        """#))
    let now = Timestamp(seconds: 1_800_000_000)
    var state = GenerationDecision.State(
      lastRefresh: facts.contains(.first) ? nil : now - .minutes(facts.contains(.due) ? 60 : 59))
    state.isEdited = facts.contains(.edited)
    state.isRenamed = facts.contains(.renamed)
    state.isSecretIntact = !facts.contains(.damaged)
    state.isRepairLimitReached = facts.contains(.limited)
    state.lastSync = facts.contains(.awaitsSecret) ? .awaitsSecret : facts.contains(.failed) ? .failed : .succeeded
    state.isOutdated = facts.contains(.outdated) ? true : facts.contains(.current) ? false : nil
    return GenerationDecision.decide(try ExternalSecret(object), state, now: now)
  }

  private static let table: [(String, [Source], [Fact], GenerationDecision)] = [
    ("Periodic", [.password], [.first], .rerender),
    ("Periodic", [.password], [.first, .edited], .rerender),
    ("Periodic", [.password], [], .inspect(.origin)),
    ("Periodic", [.password], [.current], .keep),
    ("Periodic", [.password], [.due], .regenerate),
    ("Periodic", [.password], [.edited], .regenerate),
    ("Periodic", [.password], [.edited, .renamed, .damaged], .rerender),
    ("Periodic", [.password], [.edited, .renamed, .due], .regenerate),
    ("Periodic", [.password], [.damaged], .rerender),
    ("Periodic", [.password], [.damaged, .limited], .rerender),
    ("Periodic", [.password], [.failed], .rerender),
    ("Periodic", [.password], [.awaitsSecret], .rerender),
    ("Periodic", [.password, .store], [], .rerender),
    ("OnChange", [.password], [.due, .current], .keep),
    ("OnChange", [.password], [.edited], .regenerate),
    ("OnChange", [.password, .store], [], .inspect(.origin)),
    ("OnChange", [.password, .store], [.outdated], .rerender),
    ("CreatedOnce", [.password], [.due, .edited, .current], .keep),
    ("CreatedOnce", [.password], [.damaged], .rerender),
    ("Periodic", [.login], [], .inspect(.credentials(repairs: false))),
    ("Periodic", [.login], [.current], .keep),
    ("Periodic", [.login], [.failed, .current], .keep),
    ("Periodic", [.login], [.due], .regenerate),
    ("Periodic", [.login], [.awaitsSecret], .rerender),
    ("Periodic", [.login, .password], [.outdated], .rerender),
    ("Periodic", [.login], [.damaged], .inspect(.credentials(repairs: true))),
    ("Periodic", [.login], [.damaged, .current], .keep),
    ("Periodic", [.login], [.damaged, .limited], .inspect(.credentials(repairs: false))),
    ("Periodic", [.login], [.damaged, .limited, .current], .wait),
    ("Periodic", [.login], [.damaged, .limited, .outdated], .rerender),
    ("CreatedOnce", [.login], [.outdated], .rerender),
  ]

  @Test(arguments: table)
  func decides(policy: String, sources: [Source], facts: [Fact], expected: GenerationDecision) throws {
    #expect(try decide(policy, sources, facts) == expected)
  }

  @Test(arguments: ["Periodic", "OnChange", "CreatedOnce"], [[Source.password], Source.allCases])
  func onlyTheIntervalOrAnEditReplacesAPassword(policy: String, sources: [Source]) throws {
    let others = Fact.allCases.filter { $0 != .due && $0 != .edited }
    for mask in 0..<1 << others.count {
      let facts = others.indices.filter { mask >> $0 & 1 == 1 }.map { others[$0] }
      #expect(try decide(policy, sources, facts) != .regenerate, "\(facts)")
    }
  }
}
