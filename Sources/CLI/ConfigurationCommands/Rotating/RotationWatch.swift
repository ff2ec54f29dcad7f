internal import Client
internal import CommandFramework
internal import Commands
internal import ConfigurationAsCode
internal import Primitives

/// Runs the declared rotations when they are due.
struct RotationWatch {
  private struct Visit {
    let rotation: DeclaredRotation
    let copies: [ApplicationSecret]
    var next: Deadline = Deadline(after: .zero)
    var failures: Int = 0
    var unrecorded: String?
    var warnings: [String] = []
  }

  /// Each attempt can create a key.
  private static let backoff: Backoff = Backoff(shortest: .seconds(10), longest: .hours(1))
  /// A command that was killed can leave work.
  private static let longestPause: TimeSpan = .hours(1)

  private var files: [SourceFile] = []
  private var visits: [Visit] = []

  /// Of a rotation that has not reached its secret, and so could not record the error there. Empty if there is none.
  var failure: String { visits.lazy.compactMap(\.unrecorded).first ?? "" }

  /// Call it after each comparison: files or secrets have changed.
  mutating func follow(_ declared: DeclaredConfiguration, in files: [SourceFile]) {
    if files != self.files {
      self.files = files
      visits = declared.tree.flatMap(\.rotations).map { Visit(rotation: $0, copies: declared.secrets(copying: $0)) }
    }
    for index in visits.indices where visits[index].failures == 0 { visits[index].next = Deadline(after: .zero) }
  }

  /// Attends to the rotation that has waited longest, so that slow vendors do not keep the watch from the files.
  mutating func attend(_ call: Invocation, _ login: RoleLogin, _ reporter: WatchReporter) {
    guard let index = visits.indices.min(by: { visits[$0].next < visits[$1].next }), visits[index].next.hasPassed else {
      return
    }
    let rotation = visits[index].rotation
    var warnings: [String] = []
    visits[index].unrecorded = nil
    var isRecorded = false
    do throws(CommandFailure) {
      let (next, published) = try login.session { client throws(CommandFailure) in
        let vendor = HTTPVendor(rotation, call, client)
        var run = try vendor.secretRotation()
        run.updateCopies = { [secrets = visits[index].copies] in CopyRun(secrets, client).failures }
        run.warn = { warnings.append($0) }
        run.didRecordError = { isRecorded = true }
        return try run.attend(with: vendor)
      }
      if let published {
        reporter.tell(.info, "Rotated", "The rotation \(rotation.title) has published version \(published.new)")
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
