import CheckoutFixture
import Glibc
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import ServerMetrics
import Testing
import YAML

@testable import KubernetesOperator

@Suite struct OperatorMetricsTests {
  private static let widget = ResourceType(group: "example.com", version: "v1", kind: "Widget", plural: "widgets")
  private static let start = Timestamp(seconds: 1000)

  /// One object whose attempt ends like this.
  private func controller(_ next: AttemptOutcome.Next) -> Controller {
    var controller = Controller(reconciled: [Self.widget], scopes: [WatchScope(Self.widget)])
    let object = KubernetesObject(Self.widget, ObjectName(namespace: "shop", name: "a"))
    controller.observe(WatchScope(Self.widget), .replaced([object]), now: Self.start)
    guard let work = controller.begin(now: Self.start) else { return controller }
    let attempt = Attempt(now: Self.start, cache: { _ in nil }, search: { _, _ in [] })
    controller.end(work.key, attempt, AttemptOutcome(next), now: Self.start, random: 0)
    return controller
  }

  @Test func objectsOutOfSyncHaveNamesUntilTheyAreWell() {
    let registry = MetricsRegistry()
    let metrics = OperatorMetrics(registry)
    metrics.update(controller(.retry("broken")).outOfSync, now: Self.start + .minutes(10))
    let text = registry.prometheus()
    #expect(text.contains("vault_operator_out_of_sync 1"))
    let line = text.split(separator: "\n").first { $0.hasPrefix("vault_operator_out_of_sync_seconds{") }
    #expect(line?.contains("object_namespace=\"shop\"") == true)
    #expect(line?.hasSuffix(" 600") == true)
    metrics.update(controller(.refresh(.minutes(1))).outOfSync, now: Self.start)
    #expect(!registry.prometheus().contains("vault_operator_out_of_sync_seconds{"))
  }

  /// A rule for a metric that does not exist would never fire.
  @Test func alertRulesUseExistingMetrics() throws {
    let file = try #require(fopen(Checkout.path("Deploy/Monitoring/operator-alerts.yaml"), "r"))
    defer { fclose(file) }
    var bytes = [UInt8](repeating: 0, count: 1 << 16)
    bytes.removeLast(bytes.count - fread(&bytes, 1, bytes.count, file))
    let rules = try YAMLReader.read(bytes)["groups"]?.arrayValue?.flatMap { $0["rules"]?.arrayValue ?? [] } ?? []
    #expect(rules.count == 5)

    let registry = MetricsRegistry()
    let metrics = OperatorMetrics(registry)
    for counter in [metrics.syncs, metrics.failures, metrics.repairs] { counter.increment() }
    metrics.unavailableServers.set(1)
    metrics.downWatches.set(1)
    metrics.update(controller(.retry("broken")).outOfSync, now: Self.start)
    let names = StringSet(
      registry.prometheus().split(separator: "\n").map { String($0.prefix { $0 != " " && $0 != "{" }) })
    for rule in rules {
      let expression = try #require(rule["expr"]?.stringValue)
      let used = expression.split { !$0.isLetter && !$0.isNumber && $0 != "_" }.map(String.init).filter {
        $0.hasPrefix("vault_")
      }
      #expect(used.count == 1)
      for name in used { #expect(names.contains(name), "\(name)") }
      #expect(rule["annotations"]?["summary"]?.stringValue?.isEmpty == false)
    }
  }
}
