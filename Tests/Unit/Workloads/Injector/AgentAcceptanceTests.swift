import Agent
import Client
import JSONText
import Primitives
import Testing

@testable import Injector

/// The agent reads what the injector writes for it.
@Suite struct AgentAcceptanceTests {
  /// Each annotation that reaches the agent's configuration or its connection. Spaces separate those of one pod.
  private static let pods = """
    agent-inject-secret-b=secret/b agent-inject-file-b=sub/B secret-volume-path-b=/other preserve-secret-case-b=true
    agent-inject-template-a=x error-on-missing-key-a=true agent-inject-command-a=true agent-inject-perms-a=0400
    agent-inject-template-file-a=/in agent-template-left-delim-a=[[ agent-template-right-delim-a=]]
    agent-inject-perms-a=0 agent-inject-command-a= agent-template-left-delim-a=
    agent-inject-secret-a=
    agent-inject-default-template=json secret-volume-path=/s preserve-secret-case=true agent-inject-token=true
    auth-path=auth/k namespace=shop auth-config-token-path=/t agent-auto-auth-exit-on-err=true
    auth-min-backoff=2s auth-max-backoff=1m
    auth-min-backoff=2s auth-max-backoff=0
    auth-min-backoff= auth-max-backoff= namespace=
    auth-type=jwt auth-config-path=/jwt auth-config-remove-jwt-after-reading=false
    auth-type=approle auth-config-role-id-file-path=/r auth-config-secret-id-file-path=/s
    auth-type=cert auth-config-name=web client-cert=/c client-key=/k
    auth-type=ldap auth-config-username=u auth-config-password-file-path=/p
    auth-type=token_file auth-config-token-file-path=/t
    service=https://b.example.com ca-cert=/ca ca-key=/cas tls-server-name=b tls-skip-verify=true
    client-timeout=10s client-max-retries=3 proxy-address=http://proxy.example.com
    client-timeout=0 client-max-retries=0
    agent-cache-enable=true
    agent-cache-enable=true agent-cache-use-auto-auth-token=force agent-cache-listener-port=8100
    agent-cache-enable=true agent-cache-use-auto-auth-token=false agent-cache-exit-on-err=true
    agent-cache-enable=true agent-cache-use-auto-auth-token= agent-cache-listener-port=
    agent-enable-quit=true
    agent-enable-quit=true agent-cache-enable=true agent-inject-secret-a=
    template-static-secret-render-interval=1m template-config-exit-on-retry-failure=false
    template-max-connections-per-host=5000 template-lease-renewal-threshold=1
    template-max-connections-per-host=-1 template-lease-renewal-threshold=0 template-static-secret-render-interval=0
    template-max-connections-per-host= template-lease-renewal-threshold= template-static-secret-render-interval=
    agent-disable-idle-connections=auto-auth,caching agent-disable-keep-alives=templating,proxying
    agent-telemetry-prometheus_retention_time=5s agent-telemetry-prefix_filter=["+vault"]
    """.split(separator: "\n").map { String($0) }

  private static let placements = [
    "", "agent-pre-populate=false", "agent-pre-populate-only=true", "agent-native-sidecar=true",
  ]

  private func request(_ annotations: String) throws -> AgentRequest {
    var texts: JSONObject = [:]
    for pair in "role=shop agent-inject-secret-a=secret/a \(annotations)".split(separator: " ") {
      let name = pair.prefix { $0 != "=" }
      texts[Annotations.prefix + name] = .string(String(pair.dropFirst(name.count + 1)))
    }
    let request = try AgentRequest(
      try Pod(try value(plainPod)), Annotations(["annotations": .object(texts)]), defaultSettings,
      supportsNativeSidecars: true)
    try request.checkSettings()
    return request
  }

  private func variables(_ container: JSONObject) -> StringMap<String> {
    var variables: StringMap<String> = [:]
    for entry in Pod.list(container, "env") {
      variables[entry["name"]?.stringValue ?? ""] = entry["value"]?.stringValue
    }
    return variables
  }

  private func text(_ container: JSONObject) throws -> String {
    String(decoding: try Base64.decode(try #require(variables(container)["VAULT_CONFIG"])), as: UTF8.self)
  }

  @Test(arguments: pods) func theAgentAcceptsIt(annotations: String) throws {
    for placement in Self.placements {
      let request = try request("\(annotations) \(placement)")
      #expect(request.configuration.login.warnings.isEmpty)
      for container in [try request.initContainer(), try request.sidecar()] {
        let agent = try configuration(try text(container), name: "config.json")
        #expect(agent.templates.count == request.configuration.secrets.count)
        // Only the Kubernetes method needs these two, and all methods get them.
        let unknown = agent.warnings.filter { $0.contains("unknown key") }
        #expect(unknown.allSatisfy { $0.contains("\"role\"") || $0.contains("\"token_path\"") })
        var connection = agent.server.variables
        connection.merge(variables(container)) { _, variable in variable }
        _ = try ClientConfiguration(variables: connection)
      }
    }
  }

  @Test func theSidecarListens() throws {
    let sidecar = try request("agent-cache-enable=true agent-enable-quit=true").sidecar()
    let proxy = try #require(try configuration(try text(sidecar), name: "config.json").proxy)
    #expect(proxy.listeners.map(\.canQuit) == [true] && proxy.cachesLeases && proxy.autoAuthToken == .ifMissing)
  }

  @Test(arguments: ["aws", "azure", "gcp"]) func aMethodThatTheAgentLacksGetsAWarning(type: String) throws {
    let request = try request("auth-type=\(type)")
    #expect(configurationError(try text(try request.sidecar())).contains("not available"))
    #expect(request.configuration.login.warnings.count == 1)
  }
}
