import Primitives
import SecretMemory
import Testing

@testable import Tracing

@Suite struct TracingSettingsTests {
  private func settings(_ endpoint: String, _ variables: StringMap<String>) throws -> TracingSettings? {
    try TracingSettings(endpoint: endpoint, variables: variables, hostname: "node1")
  }
  private func settings(_ variables: StringMap<String>) throws -> TracingSettings? { try settings("", variables) }

  @Test func isOffByDefault() throws {
    #expect(try settings([:]) == nil)
    #expect(try settings(["OTEL_SERVICE_NAME": "x"]) == nil)
    #expect(try settings(["OTEL_EXPORTER_OTLP_ENDPOINT": "http://c.test", "OTEL_SDK_DISABLED": "true"]) == nil)
    #expect(try settings(["OTEL_EXPORTER_OTLP_ENDPOINT": "http://c.test", "OTEL_TRACES_EXPORTER": "none"]) == nil)
  }

  @Test func findsTheCollector() throws {
    let base: StringMap<String> = ["OTEL_EXPORTER_OTLP_ENDPOINT": "http://c.test:4318/"]
    #expect(try settings(base)?.url == "http://c.test:4318/v1/traces")
    #expect(try settings("https://other.test", base)?.url == "https://other.test/v1/traces")
    var special = base
    special["OTEL_EXPORTER_OTLP_TRACES_ENDPOINT"] = "http://c.test/own"
    #expect(try settings(special)?.url == "http://c.test/own")
  }

  @Test func readsTheStandardVariables() throws {
    let found = try #require(
      try settings(
        "http://c.test",
        [
          "OTEL_EXPORTER_OTLP_HEADERS": "api-key=a%20b, x=", "OTEL_EXPORTER_OTLP_TIMEOUT": "300",
          "OTEL_SERVICE_NAME": "vault", "OTEL_RESOURCE_ATTRIBUTES": "service.name=no,zone=a",
          "OTEL_TRACES_SAMPLER": "traceidratio", "OTEL_TRACES_SAMPLER_ARG": "0.25",
        ]))
    #expect(found.headers.map(\.name) == ["api-key", "x"])
    #expect(found.headers.first?.value == SecretBytes(copying: "a b".utf8))
    #expect(found.timeout == .milliseconds(300))
    #expect(found.resource.map { "\($0.name)=\($0.value)" } == ["zone=a", "service.name=vault", "host.name=node1"])
    #expect(found.sampler == TracingSettings.Sampler(ratio: 0.25, followsCaller: false))
  }

  @Test func refusesInvalidValuesWithoutPrintingThem() {
    for (name, value) in [
      ("OTEL_EXPORTER_OTLP_ENDPOINT", "secret:4318"), ("OTEL_EXPORTER_OTLP_HEADERS", "secret"),
      ("OTEL_EXPORTER_OTLP_TIMEOUT", "-1"), ("OTEL_TRACES_SAMPLER", "secret"),
    ] {
      var variables: StringMap<String> = ["OTEL_EXPORTER_OTLP_ENDPOINT": "http://c.test"]
      variables[name] = value
      #expect {
        _ = try settings(variables)
      } throws: { error in
        let text = "\(error)"
        return error is TracingSettings.Invalid && !text.contains("secret")
      }
    }
  }
}
