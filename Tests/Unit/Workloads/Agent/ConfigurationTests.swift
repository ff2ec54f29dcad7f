import Primitives
import Testing

@testable import Agent

@Suite struct ConfigurationTests {
  private static let login = #"auto_auth { method "token_file" { config = { token_file_path = "t" } } }"#

  @Test func readsAWholeConfiguration() throws {
    let agent = try configuration(
      """
      pid_file = "pid"
      exit_after_auth = true
      vault {
        address = "https://vault.example:8200"
        retry { num_retries = 3 }
      }
      auto_auth {
        method "approle" {
          mount_path = "auth/machines"
          min_backoff = "2s"
          config = { role_id_file_path = "r", secret_id_file_path = "s", remove_secret_id_file_after_reading = false }
        }
        sink "file" {
          wrap_ttl = "5m"
          config = { path = "token", mode = 0600, owner = 7 }
        }
        sink { type = "file", config = { path = "other" } }
      }
      template_config { static_secret_render_interval = "10s" }
      template {
        contents = "x"
        destination = "out"
        perms = "0400"
        command = ["systemctl", "reload", "shop"]
        wait = "2s:10s"
      }
      """)
    #expect(agent.pidFile == "pid")
    #expect(agent.exitsAfterAuth)
    #expect(agent.server.variables["VAULT_ADDR"] == "https://vault.example:8200")
    #expect(agent.server.retries == 3)
    let autoAuth = try #require(agent.autoAuth)
    #expect(
      autoAuth.method.source
        == .appRole(roleIDFile: "r", secretIDFile: "s", removesSecretID: false, wrappingPath: nil))
    #expect(autoAuth.method.mountPath == "auth/machines")
    #expect(autoAuth.method.minBackoff == .seconds(2))
    #expect(autoAuth.sinks.map(\.path) == ["token", "other"])
    #expect(autoAuth.sinks.map(\.mode) == [0o600, 0o640])
    #expect(autoAuth.sinks[0].owner == 7)
    #expect(autoAuth.sinks[0].wrapTTL == .minutes(5))
    #expect(agent.templateSettings.staticInterval == .seconds(10))
    let template = try #require(agent.templates.first)
    #expect(template.mode == 0o400)
    #expect(template.command?.words == ["systemctl", "reload", "shop"])
    #expect(template.quietPeriod == QuietPeriod(min: .seconds(2), max: .seconds(10)))
  }

  /// The agent injector writes this form.
  @Test func readsJSON() throws {
    let agent = try configuration(
      """
      {"auto_auth": {"method": {"type": "kubernetes", "mount_path": "auth/kubernetes", "config": {"role": "shop"}},
        "sink": [{"type": "file", "config": {"path": "/home/vault/.vault-token"}}]},
       "template": [{"destination": "/vault/secrets/db", "contents": "{{ 1 }}", "perms": "0400"}]}
      """, name: "agent.json")
    #expect(
      agent.autoAuth?.method.source
        == .kubernetes(role: "shop", tokenFile: "/var/run/secrets/kubernetes.io/serviceaccount/token"))
    #expect(agent.autoAuth?.sinks.first?.path == "/home/vault/.vault-token")
    #expect(agent.templates.first?.mode == 0o400)
    // An object with a single key is a block, too.
    let single = try configuration(
      """
      {"auto_auth": {"method": {"type": "token_file", "config": {"token_file_path": "t"}}},
       "template": {"contents": "x", "destination": "y"}}
      """
    )
    #expect(single.autoAuth?.method.source == .tokenFile("t"))
  }

  @Test(
    arguments: [
      ("pid_file = \"x\"", "no auto_auth, cache, or listener block found in config"),
      ("auto_auth { sink \"file\" { config = { path = \"x\" } } }", "one and only one \"method\" block is required"),
      (login, "template or api_proxy.use_auto_auth_token=true"),
      (
        "auto_auth { method \"kubernetes\" { config = {} } }",
        "Error creating kubernetes auth method: missing 'role' value"
      ),
      (login + "\ntemplate { contents = \"x\", destination = \"x\", destinaton = \"y\" }", "destinaton"),
      (login + "\ntemplate { contents = \"x\", destination = \"x\", perms = \"rw\" }", "perms"),
      (login + "\ntemplate { contents = \"x\" }", "template server failed to create: missing destination"),
      ("cache {}", "enabling the cache requires at least 1 template or 1 listener to be defined"),
      ("api_proxy { use_auto_auth_token = true }", "requires at least 1 listener to be defined"),
      (login + "\nexec { command = [] }", "'exec' requires a non-empty 'command' field"),
    ])
  func explainsMistakes(_ text: String, _ expected: String) {
    #expect(configurationError(text).contains(expected))
  }

  @Test func variablesNeedAProgram() throws {
    let variable = "\nenv_template \"A\" { contents = \"x\" }"
    #expect(
      configurationError(Self.login + variable)
        == "a top-level 'exec' element must be specified with 'env_template' entries")
    let program = "\nexec {\n command = [\"./app\"]\n restart_stop_signal = \"SIGUSR1\"\n}"
    let agent = try configuration(Self.login + variable + program)
    #expect(agent.exec?.stopSignal == SignalName.number("USR1"))
    #expect(agent.variables.map(\.name) == ["A"])
    #expect(
      configurationError(Self.login + variable + variable + program)
        .hasSuffix("env_template: duplicate environment variable name: \"A\""))
    #expect(
      configurationError(Self.login + program + "\nenv_template \"A\" { contents = \"x\", destination = \"y\" }")
        .hasSuffix("env_template[A]: 'destination' is not allowed"))
  }

  @Test func readsListenersOfTheProxy() throws {
    let proxy = try configuration(
      """
      api_proxy { use_auto_auth_token = "force" }
      \(Self.login)
      cache {}
      listener "tcp" {
        address = "127.0.0.1:8100"
        tls_disable = true
        require_request_header = true
        proxy_api { enable_quit = true }
      }
      listener "unix" { address = "/run/coffer.sock", role = "metrics_only" }
      """, .proxy)
    let settings = try #require(proxy.proxy)
    #expect(settings.autoAuthToken == .always)
    #expect(settings.cachesLeases)
    #expect(settings.listeners.map(\.canQuit) == [true, false])
    #expect(settings.listeners.map(\.isMetricsOnly) == [false, true])
  }

  /// No text may end the process or hang it.
  @Test func survivesAnyText() {
    let samples = [
      Self.login + "\ntemplate { contents = \"{{ x }}\", destination = \"x\", wait { min = \"2s\", max = \"1s\" } }",
      "{\"auto_auth\": {\"method\": [{\"type\": \"jwt\", \"config\": {\"path\": \"j\", \"role\": \"r\"}}]}}",
      "exec { command = [\"a\", 1, true] }\nenv_template \"X\" { contents = <<EOT\nx\nEOT\n}\ncache { x = [[]] }",
      "listener \"tcp\" { address = \"[::1]:99999\" }\nvault { retry { num_retries = -99999999999999999999 } }",
    ]
    let random = RandomSource.seeded(3)
    let pieces =
      samples.flatMap { $0.split(separator: " ").map(String.init) } + ["{", "}", "[", "\"", "=", "-1", "1e999", "null"]
    for _ in 0..<3000 {
      var words = samples[Int(random.below(UInt64(samples.count)))].split(separator: " ").map(String.init)
      for _ in 0...random.below(3) {
        let at = Int(random.below(UInt64(words.count)))
        words[at] = pieces[Int(random.below(UInt64(pieces.count)))]
      }
      let text = words.joined(separator: " ")
      for program in [AgentProgram.agent, .proxy] { _ = try? configuration(text, program) }
    }
  }

  @Test(arguments: [
    ("redact_version = true", "", "only a server"), ("tls_require_and_verify_client_cert = true", "", "needs TLS"),
    ("", "template_config { function_denylist = [\"plugin\"] }", "would restrict nothing"),
    ("", "api_proxy { require_request_header = true }", "would restrict nothing"),
    (
      "",
      "auto_auth {\nmethod \"kubernetes\" { config { role = \"a\" } }\n"
        + "sink \"file\" { config { path = \"a\", wrap_ttl = \"1m\" } }\n}", "would restrict nothing"
    ),
  ])
  func restrictionsWithoutEffectAreRefused(_ setting: String, _ stanza: String, _ expected: String) {
    #expect(configurationError("listener \"unix\" {\naddress = \"a\"\n\(setting)\n}\n" + stanza).contains(expected))
  }

  @Test func nestedKeysAreUsedOrNamed() throws {
    let agent = try configuration(
      "listener \"unix\" { address = \"a\" }\ncache { disable_caching_dynamic_secrets = true }\nvault { ca_cret = 1 }")
    #expect(agent.proxy?.cachesLeases == false)
    #expect(agent.warnings == [#"agent.hcl:3: vault: unknown key "ca_cret" is ignored"#])
  }
}
