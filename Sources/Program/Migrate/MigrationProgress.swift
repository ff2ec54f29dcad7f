internal import CommandFramework
internal import Primitives

/// Shows on standard error what a migration is doing. On a terminal, the line changes; in logs, each part has a line.
final class MigrationProgress {
  private let call: Invocation
  private let isTerminal: Bool
  private var percent = -1

  init(_ call: Invocation) {
    self.call = call
    isTerminal = call.environment.isErrorTerminal
  }

  func reading(_ read: Int, of all: Int) {
    let now = all == 0 ? 100 : read * 100 / all
    if now == percent || !isTerminal && now < 100 { return }
    percent = now
    show("Reading: \(now) %")
  }

  func converting(_ part: String) { show("Converting \(part)") }

  private func show(_ text: String) {
    if isTerminal { call.environment.showProgress(text) } else { call.environment.writeError(text) }
  }
}
