internal import Client
internal import CommandFramework
internal import Commands
internal import ConfigurationAsCode
internal import KVRotation
internal import Primitives

/// Runs the configuration files' secret rotations when they are due, as part of `config apply -watch`.
struct RotationWatch {
  private struct Visit {
    let rotation: DeclaredRotation
    let declared: DeclaredConfiguration
    var next: Deadline = Deadline(after: .zero)
    var failures: Int = 0
    var unrecorded: String?
    var warnings: [String] = []
  }

  /// The pauses after failed rotations. They grow long, because each attempt can create a key at the vendor.
  private static let backoff: Backoff = Backoff(shortest: .seconds(10), longest: .hours(1))
  /// The longest time between two checks of a secret's rotation status, because a killed CLI command can leave a
  /// rotation unfinished at any time.
  private static let longestPause: TimeSpan = .hours(1)
  /// While another client rotates the secret, or the server is paused.
  private static let pauseWhileBusy: TimeSpan = .seconds(30)

  private var files: [SourceFile] = []
  private var visits: [Visit] = []

  /// The error of a rotation that failed and could not record that on the server, in the secret's rotation journal.
  /// Empty if there is none.
  var failure: String { visits.lazy.compactMap(\.unrecorded).first ?? "" }

  /// Takes the rotations from the configuration files, and schedules an immediate status check of those that are not
  /// failing. Call this method whenever `config apply -watch` has compared the files with the server, because files or
  /// secrets have then changed.
  mutating func follow(_ declared: DeclaredConfiguration, in files: [SourceFile]) {
    if files != self.files {
      self.files = files
      visits = declared.tree.flatMap(\.rotations).map { Visit(rotation: $0, declared: declared) }
    }
    for index in visits.indices where visits[index].failures == 0 { visits[index].next = Deadline(after: .zero) }
  }

  /// Runs only the secret rotation that has waited longest, so that slow external services do not delay applying
  /// changed configuration files.
  mutating func attend(_ call: Invocation, _ login: RoleLogin, _ reporter: WatchReporter) {
    guard let index = visits.indices.min(by: { visits[$0].next < visits[$1].next }), visits[index].next.hasPassed else {
      return
    }
    let rotation = visits[index].rotation
    var warnings: [String] = []
    visits[index].unrecorded = nil
    var isRecorded = false
    do throws(CommandFailure) {
      let (next, published): (Timestamp, Int64?) = try login.session { client throws(CommandFailure) in
        if try call.attempt("", { () throws(APIError) in try client.withholdsWork() }) {
          return (call.environment.clock.now() + Self.pauseWhileBusy, nil)
        }
        var client = client
        client.warn = { [log = reporter.log] in for text in $0 { log.warn(text) } }
        var (session, vendor) = try rotation.session(call, client, in: visits[index].declared)
        session.warn = { warnings.append($0) }
        do throws(RotationSession.Failure) {
          let run = try session.run(with: vendor, rotation.unattendedMode(client, beginsRotations: true))
          return (run.nextRun, run.publishedVersion)
        } catch {
          if error.error == .busy { return (call.environment.clock.now() + Self.pauseWhileBusy, nil) }
          isRecorded = error.isReported
          throw error.forCommand
        }
      }
      if let published {
        reporter.tell(.info, "Rotated", "The rotation \(rotation.title) has published version \(published)")
      }
      visits[index].failures = 0
      visits[index].next = Deadline(after: max(.zero, min(next - call.environment.clock.now(), Self.longestPause)))
    } catch {
      let text = "The rotation \(rotation.title) has failed: " + error.message.replacing("\n", with: " ")
      reporter.tell(.error, "RotationFailed", text)
      if !isRecorded { visits[index].unrecorded = text }
      visits[index].failures += 1
      visits[index].next = Deadline(after: Self.backoff.pause(afterFailures: visits[index].failures))
    }
    for text in warnings where !visits[index].warnings.contains(text) { reporter.tell(.warn, "RotationLeftover", text) }
    visits[index].warnings = warnings
  }
}
