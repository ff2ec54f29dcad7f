internal import JSONText
internal import Primitives

/// The section `template_config` of the agent's configuration.
struct SidecarTemplateSettings {
  let configuration: JSONValue

  init(_ annotations: Annotations, _ settings: InjectorSettings) throws(InjectionError) {
    var section: JSONObject = [
      "exit_on_retry_failure": .bool(
        try annotations.flag("template-config-exit-on-retry-failure", default: settings.exitsOnRetryFailure))
    ]
    let interval = annotations.text("template-static-secret-render-interval", default: settings.renderInterval)
    if !interval.isEmpty { section["static_secret_render_interval"] = .string(interval) }
    var connections = settings.maxConnectionsPerHost
    if annotations["template-max-connections-per-host"]?.isEmpty == false {
      connections = try annotations.integer("template-max-connections-per-host", default: 0)
    }
    if connections != 0 { section["max_connections_per_host"] = .int(connections) }
    var threshold = settings.leaseRenewalThreshold
    let name = "template-lease-renewal-threshold"
    if let text = annotations[name] { threshold = try Self.threshold(text, name: Annotations.prefix + name) }
    if !threshold.isEmpty { section["lease_renewal_threshold"] = .number(JSONNumber(text: threshold)) }
    configuration = .object(section)
  }

  /// A number between 0 and 1, as JSON writes it. Empty for the agent's default.
  static func threshold(_ text: String, name: String) throws(InjectionError) -> String {
    if text.isEmpty { return "" }
    guard let number = Double(text), number >= 0, number <= 1 else {
      throw .invalid(name, text, "a number between 0 and 1")
    }
    return number == 0 ? "" : "\(number)"
  }
}
