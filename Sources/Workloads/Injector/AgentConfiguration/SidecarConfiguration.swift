internal import JSONText
internal import Primitives

/// The configuration file that the webhook writes for the agent.
struct SidecarConfiguration {
  let login: AutomaticLogin
  let connection: SidecarConnection
  let secrets: [RequestedSecret]
  let cache: AgentCache
  let defaultTemplate: DefaultTemplate
  private let templateSettings: SidecarTemplateSettings
  private let disabled: [(name: String, parts: [String])]
  private let telemetry: JSONObject

  init(_ annotations: Annotations, _ settings: InjectorSettings, folder: String) throws(InjectionError) {
    login = try AutomaticLogin(annotations, settings)
    connection = try SidecarConnection(annotations, settings)
    secrets = try RequestedSecret.all(in: annotations, folder: folder)
    cache = try AgentCache(annotations)
    let template = "agent-inject-default-template"
    defaultTemplate =
      if let text = annotations[template] {
        try DefaultTemplate(text, name: Annotations.prefix + template)
      } else {
        settings.defaultTemplate
      }
    templateSettings = try SidecarTemplateSettings(annotations, settings)
    disabled = [
      (
        "disable_idle_connections",
        annotations.list("agent-disable-idle-connections", default: settings.disabledIdleConnections)
      ),
      ("disable_keep_alives", annotations.list("agent-disable-keep-alives", default: settings.disabledKeepAlives)),
    ]
    telemetry = JSONObject(
      annotations.configuration("agent-telemetry-").map { name, value in
        (name, (try? JSONParser.parse(value, limits: AdmissionReview.limits)) ?? .string(value))
      })
  }

  /// - Parameter exits: whether the agent ends when all files are written.
  func json(_ placement: AgentPlacement, token: MountedAccountToken?, folder: String, exits: Bool) -> JSONText {
    var configuration: JSONObject = [
      "auto_auth": login.configuration(token: token, folder: folder),
      "exit_after_auth": .bool(exits),
      "pid_file": "/home/vault/.pid",
      "vault": connection.configuration,
      "template": .array(secrets.map { $0.template(default: defaultTemplate) }),
      "template_config": templateSettings.configuration,
    ]
    cache.add(to: &configuration, placement)
    for (name, parts) in disabled where !parts.isEmpty { configuration[name] = .strings(parts) }
    if !telemetry.isEmpty { configuration["telemetry"] = .object(telemetry) }
    return JSONText(configuration)
  }
}
