package import KubernetesClient
package import Primitives

/// The actions of templates that have printed `<no value>`. They keep a Secret from being written, unless it already
/// has these gaps: its pods do without those values, but not without the next password.
package struct MissingValues: Sendable, Equatable {
  /// What an action prints, and what `urlquery` and `printf` make of a missing value.
  private static let marks: [[UInt8]] = ["no value", "no+value", "<nil>"].map { Array($0.utf8) }

  private var gaps: [String] = []
  /// The templates of those gaps for which `quote` or `squote` has printed nothing.
  private var quoting: [String] = []

  package init() {}

  package mutating func add(_ action: String, of template: String) {
    gaps.append("template \"\(template)\" renders <no value> for \(action)")
    if ["quote", "squote"].contains(where: { action.hasPrefix($0 + " ") || action.hasSuffix("| " + $0) }) {
      quoting.append(template)
    }
  }

  /// Nil if no value is missing.
  package var message: String? {
    gaps.isEmpty ? nil : gaps.prefix(5).joined(separator: ", ") + ": correct the name, or add the field to the secret"
  }

  /// Throws if the new data has a gap that the Secret does not have.
  /// - Parameter reason: that of the failure or the warning.
  package func check(
    _ data: @autoclosure () -> StringMap<[UInt8]>, against secret: ObjectName, reason: String, _ attempt: Attempt
  ) throws(Interruption) {
    guard let message else { return }
    guard let live = try attempt.get(.secret, secret), isNoWorse(data(), than: live.decodedData) else {
      throw .failed(reason: reason, message)
    }
    try attempt.report(ObjectEvent(isWarning: true, reason: reason, message: message))
  }

  private func isNoWorse(_ data: StringMap<[UInt8]>, than delivered: StringMap<[UInt8]>) -> Bool {
    if data.allSatisfy({ delivered[$0.key] == $0.value }) { return true }
    let counts = data.mapValues(Self.markCount)
    // With fewer marks than gaps, a function such as `b64enc` hides one.
    return counts.values.reduce(0, +) >= gaps.count - quoting.count
      && quoting.allSatisfy { key in
        delivered[key].map { Self.quoteCount(data[key] ?? []) >= Self.quoteCount($0) } == true
      }
      && counts.allSatisfy { $0.value <= Self.markCount(delivered[$0.key] ?? []) }
  }

  private static func quoteCount(_ value: [UInt8]) -> Int { value.count { "\"'".utf8.contains($0) } }

  private static func markCount(_ value: [UInt8]) -> Int { marks.map { value.ranges(of: $0).count }.reduce(0, +) }
}
