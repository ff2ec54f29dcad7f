import Primitives
import ServerConfiguration
import Testing

@testable import Agent

/// Zero, empty values, and other ways to write a stanza.
@Suite struct ConfigurationFormsTests {
  private func read(
    method: String = "", login: String = "", template: String = "", top: String = ""
  ) throws -> AgentConfiguration {
    try configuration(
      """
      auto_auth {
        method "jwt" {
          config { path = "jwt", role = "r", jwt_read_period = 0 }
          \(method)
        }
        \(login)
      }
      template {
        contents = "x", destination = "out"
        \(template)
      }
      \(top)
      """)
  }

  @Test(arguments: ["0", #""0s""#, #""0h""#, #""""#]) func zeroIsTheDefaultDuration(zero: String) throws {
    let agent = try read(
      method: "min_backoff = \(zero), max_backoff = \(zero), wrap_ttl = \(zero)",
      top: "log_rotate_duration = \(zero)\ntemplate_config { static_secret_render_interval = \(zero) }")
    let method = try #require(agent.autoAuth?.method)
    #expect(method.minBackoff == .seconds(1) && method.maxBackoff == .minutes(5) && method.wrapTTL == .zero)
    #expect(method.source == .jwt(role: "r", file: CredentialFile(path: "jwt", readInterval: .milliseconds(500))))
    #expect(agent.log.rotateDuration == nil && agent.templateSettings.staticInterval == .minutes(5))
  }

  @Test(arguments: ["0", #""0""#, #""0000""#, #""""#]) func permsOfZeroAreNone(zero: String) throws {
    #expect(try read(template: "perms = \(zero)").templates.map(\.mode) == [nil])
  }

  @Test func counts() throws {
    for (count, wanted) in [("0", 1000), ("-1", 1000), ("5000", 1000), ("3", 3), (#""""#, 10)] {
      let agent = try read(top: "template_config { max_connections_per_host = \(count) }")
      #expect(agent.templateSettings.maxConnections == wanted)
    }
    for (count, wanted) in [(0, 12), (-5, 0), (5000, 5000)] {
      #expect(try read(top: "vault { retry { num_retries = \(count) } }").server.retries == wanted)
    }
    #expect(try read(top: "template_config { lease_renewal_threshold = 0 }").templateSettings.leaseThreshold == 0.9)
    #expect(try read(top: "log_rotate_bytes = -1").log.rotateBytes == 0)
  }

  @Test func aMaximumOfZeroDoesNotProlongTheWait() throws {
    let period = try read(template: #"wait { min = "1s", max = "0s" }"#).templates.first?.quietPeriod
    #expect(period == QuietPeriod(min: .seconds(1), max: .seconds(1)))
  }

  @Test func emptyContentsLeaveTheSource() throws {
    let agent = try read(top: #"template { source = "in", contents = "", destination = "b" }"#)
    #expect(agent.templates.last?.text.source == .file("in"))
  }

  @Test(arguments: [
    #"sinks { sink { type = "file", config = { path = "s" } } }"#,
    #"sinks { sink "file" { config = { path = "s" } } }"#,
    #"sinks = [{ sink = { type = "file", config = { path = "s" } } }]"#,
    #"sinks = [{ type = "file", config = { path = "s" } }]"#, #"sinks "file" { config = { path = "s" } }"#,
    #"sink "FILE" { config = { path = "s" } }"#,
  ])
  func sinks(text: String) throws {
    let agent = try read(login: text)
    #expect(agent.autoAuth?.sinks.map(\.path) == ["s"] && agent.warnings.isEmpty)
  }

  @Test func listsInJSON() throws {
    let agent = try configuration(
      """
      {"auto_auth": {"method": [{"type": "token_file", "config": {"token_file_path": "t"}}], "sinks": [
        {"sink": {"type": "file", "config": {"path": "a"}}}, {"sink": {"file": {"config": {"path": "b"}}}}]},
       "listener": [{"type": "unix", "address": "a"}, {"unix": [{"address": "b"}]}]}
      """, name: "agent.json")
    #expect(agent.autoAuth?.sinks.map(\.path) == ["a", "b"])
    #expect(agent.proxy?.listeners.count == 2 && agent.warnings.isEmpty)
  }

  @Test func aListenerNeedsALabelOrAType() throws {
    let agent = try read(top: #"listener { type = "tcp", address = "127.0.0.1:8100", tls_disable = true }"#)
    #expect(agent.proxy?.listeners.map(\.listener.address) == [.tcp(host: "127.0.0.1", port: 8100)])
    #expect(configurationError(#"listener { address = "a" }"#).contains(#"or the key "type""#))
  }
}
