internal import HCL
package import Primitives
package import SecretMemory
package import ServerProblems

/// The stanza `notifications` of the server's configuration. Its URLs are secrets, because whoever knows them can send
/// messages.
package struct NotificationConfiguration: Sendable, Equatable {
  package var url: SecretBytes?
  package var format: NotificationFormat = .text
  package var delay: TimeSpan = .minutes(1)
  package var heartbeatURL: SecretBytes?
  package var heartbeatInterval: TimeSpan = .minutes(1)

  /// Reads the stanza `notifications`. Returns nil if the configuration has none, and no variable gives a URL.
  init?(_ stanzas: [Stanza], environment: StringMap<String>) throws(ConfigurationError) {
    let stanza = stanzas.first
    if stanzas.count > 1 { throw stanzas[1].error("there can be only one such stanza") }
    if let stanza { try InitializationReader.refuseUnknownKeys(stanza, Self.keys) }
    func address(_ key: String, _ variable: String) throws(ConfigurationError) -> String? {
      let fromVariable = (environment[variable] ?? "").trimmingWhitespace()
      let text = try fromVariable.isEmpty ? stanza?.string(key) ?? "" : fromVariable
      if text.isEmpty { return nil }
      guard ParsedURL(text).isHTTP, ParsedURL(text).authority != "", text.utf8.allSatisfy({ $0 > 0x20 }) else {
        let message = "\(fromVariable.isEmpty ? "\"\(key)\"" : variable) must be an http or https URL"
        throw stanza?.error(message, at: key) ?? ConfigurationError(message: message)
      }
      return text
    }
    if let text = try address("url", "COFFER_NOTIFICATION_URL") {
      url = SecretBytes(copying: text.utf8)
      format = NotificationFormat(url: ParsedURL(text))
    }
    heartbeatURL = try address("heartbeat_url", "COFFER_HEARTBEAT_URL").map { SecretBytes(copying: $0.utf8) }
    guard let stanza else {
      if url == nil, heartbeatURL == nil { return nil }
      return
    }
    if let name = try stanza.string("format"), !name.isEmpty {
      guard let chosen = NotificationFormat(rawValue: name) else {
        throw stanza.error("\"format\" must be text, discord, slack or json", at: "format")
      }
      format = chosen
    }
    delay = try stanza.duration("delay") ?? delay
    heartbeatInterval = try stanza.duration("heartbeat_interval") ?? heartbeatInterval
    if delay > .hours(24) { throw stanza.error("\"delay\" must be at most 24h", at: "delay") }
    guard (.seconds(1) ... .hours(24)).contains(heartbeatInterval) else {
      throw stanza.error("\"heartbeat_interval\" must be from 1s to 24h", at: "heartbeat_interval")
    }
  }

  static let keys: StringMap<KeySupport> = keySupport(
    used: [
      "url": "Gets a POST for each new and each ended problem. Variable: `COFFER_NOTIFICATION_URL`.",
      "format": "`text`, `discord`, `slack` or `json`. Default: by the host of Discord or Slack, or else `text`.",
      "delay": "How long a problem must last to be sent, or to stop the heartbeat. Default: 1m.",
      "heartbeat_url": "Gets a GET from the leader while there is no problem. Variable: `COFFER_HEARTBEAT_URL`.",
      "heartbeat_interval": "The time between two heartbeats. Default: 1m.",
    ])
}
