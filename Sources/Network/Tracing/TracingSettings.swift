package import Primitives
internal import SecretMemory

/// Where traces go, from the server's configuration and the environment variables of OpenTelemetry.
package struct TracingSettings: Sendable {
  /// Which requests are recorded.
  struct Sampler: Sendable, Equatable {
    /// The part of the traces that begin here.
    var ratio = 1.0
    /// Whether a caller's decision counts, if there is one.
    var followsCaller = true
  }

  package struct Invalid: Error, Sendable, Equatable, CustomStringConvertible { package let description: String }

  /// The URL for traces.
  package let url: String
  var headers: [(name: String, value: SecretBytes)] = []
  var timeout = TimeSpan.seconds(10)
  var authorityFile = ""
  var sampler = Sampler()
  /// What describes this server in all traces.
  var resource: [(name: String, value: String)] = []

  /// Nil if no traces are wanted.
  /// - Parameter endpoint: the base URL in the configuration file; empty for none. It has precedence.
  package init?(endpoint: String, variables: StringMap<String>, hostname: String) throws(Invalid) {
    /// Variables for traces have precedence over those for all signals.
    func variable(_ name: String) -> String {
      let special = variables["OTEL_EXPORTER_OTLP_TRACES_\(name)"] ?? ""
      return special.isEmpty ? variables["OTEL_EXPORTER_OTLP_\(name)"] ?? "" : special
    }
    let special = variables["OTEL_EXPORTER_OTLP_TRACES_ENDPOINT"] ?? ""
    let base = endpoint.isEmpty ? variables["OTEL_EXPORTER_OTLP_ENDPOINT"] ?? "" : endpoint
    let url = endpoint.isEmpty && !special.isEmpty ? special : base.isEmpty ? "" : Self.tracesURL(base)
    if url.isEmpty { return nil }
    if endpoint.isEmpty {
      let isDisabled = variables["OTEL_SDK_DISABLED"]?.lowercased() == "true"
      if isDisabled || variables["OTEL_TRACES_EXPORTER"] == "none" { return nil }
    }
    guard ParsedURL(url).isHTTP else {
      throw Invalid(description: "the address for traces must begin with http:// or https://")
    }
    self.url = url
    for (name, value) in try Self.pairs(variable("HEADERS"), of: "OTEL_EXPORTER_OTLP_HEADERS") {
      headers.append((name, SecretBytes(copying: value.utf8)))
    }
    if !variable("TIMEOUT").isEmpty {
      guard let milliseconds = Int64(variable("TIMEOUT")), (1...60_000).contains(milliseconds) else {
        throw Invalid(description: "OTEL_EXPORTER_OTLP_TIMEOUT must be a number of milliseconds up to 60000")
      }
      timeout = .milliseconds(milliseconds)
    }
    authorityFile = variable("CERTIFICATE")
    sampler = try Self.sampler(variables)
    let name = variables["OTEL_SERVICE_NAME"] ?? ""
    var resource = try Self.pairs(variables["OTEL_RESOURCE_ATTRIBUTES"] ?? "", of: "OTEL_RESOURCE_ATTRIBUTES")
    if !name.isEmpty { resource.removeAll { $0.name == "service.name" } }
    for (name, value) in [("service.name", name.isEmpty ? "coffer" : name), ("host.name", hostname)]
    where !resource.contains(where: { $0.name == name }) {
      resource.append((name, value))
    }
    self.resource = resource
  }

  private static func tracesURL(_ base: String) -> String { base + (base.hasSuffix("/") ? "v1/traces" : "/v1/traces") }

  private static func sampler(_ variables: StringMap<String>) throws(Invalid) -> Sampler {
    var name = variables["OTEL_TRACES_SAMPLER"] ?? ""
    if name.isEmpty { name = "parentbased_always_on" }
    var sampler = Sampler()
    sampler.followsCaller = name.hasPrefix("parentbased_")
    if sampler.followsCaller { name = String(name.dropFirst("parentbased_".count)) }
    switch name {
    case "always_on": break
    case "always_off": sampler.ratio = 0
    case "traceidratio":
      let text = variables["OTEL_TRACES_SAMPLER_ARG"] ?? ""
      guard let ratio = text.isEmpty ? 1 : Double(text), (0...1).contains(ratio) else {
        throw Invalid(description: "OTEL_TRACES_SAMPLER_ARG must be a number from 0 to 1")
      }
      sampler.ratio = ratio
    default: throw Invalid(description: "OTEL_TRACES_SAMPLER has an unknown value")
    }
    return sampler
  }

  /// `name=value,name=value` with percent-encoded values. Errors do not contain the values.
  private static func pairs(
    _ text: String, of variable: String
  ) throws(Invalid) -> [(name: String, value: String)] {
    var pairs: [(name: String, value: String)] = []
    for part in text.utf8.split(separator: UInt8(ascii: ",")) {
      let sides = part.split(separator: UInt8(ascii: "="), maxSplits: 1, omittingEmptySubsequences: false)
      guard sides.count == 2, let value = PercentEncoding.decode(sides[1]) else {
        throw Invalid(description: "\(variable) must have the form NAME=VALUE,NAME=VALUE")
      }
      pairs.append((String(Substring(sides[0])).trimmingWhitespace(), value.trimmingWhitespace()))
    }
    return pairs
  }
}
