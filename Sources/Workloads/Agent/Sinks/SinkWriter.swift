internal import Client
package import Primitives
internal import SecretMemory
package import ServerLogging

/// Writes each new token to the files that the configuration names.
package struct SinkWriter: Sendable {
  private let sinks: [SinkConfiguration]
  private let server: ServerAccess
  private let variables: StringMap<String>
  private let log: Logger
  private let random: RandomSource

  package init(
    _ sinks: [SinkConfiguration], server: ServerAccess, variables: StringMap<String>, log: Logger, random: RandomSource
  ) {
    self.sinks = sinks
    self.server = server
    self.variables = variables
    self.log = log
    self.random = random
  }

  /// Checks that all sinks can be written. Returns the reason if one cannot.
  package func check() -> String? {
    for sink in sinks {
      let file = AtomicFile(sink.path)
      do throws(LocalFileError) { try file.check(random: random) } catch {
        return "error creating file sink: error during write check: error opening temp file in dir \(file.folder) for "
          + "writing: \(error)"
      }
    }
    return nil
  }

  /// Writes the token to all sinks.
  /// - Returns: false if one failed.
  package func write(_ token: AgentToken) -> Bool {
    var isComplete = true
    for sink in sinks {
      do {
        try write(token, to: sink)
        log.info("wrote the token", [("path", sink.path)])
      } catch {
        isComplete = false
        let reason = (error as? APIError)?.line ?? "\(error)"
        log.error("the token could not be written", [("path", sink.path), ("error", reason)])
      }
    }
    return isComplete
  }

  private func write(_ token: AgentToken, to sink: SinkConfiguration) throws {
    var content: SecretBytes
    switch token.value {
    case .wrapped(let response): content = response
    case .token(let token):
      content = sink.wrapTTL > .zero ? try TokenWrapping.wrap(token, ttl: sink.wrapTTL, server) : token
    }
    if let encryption = sink.encryption {
      content = try EncryptedSink(encryption, variables: variables, random: random).encrypt(content)
    }
    var file = AtomicFile(sink.path, mode: sink.mode)
    file.owner = sink.owner
    file.group = sink.group
    try file.write(content.withBytes { Array($0) }, random: random)
  }
}
