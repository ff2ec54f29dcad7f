internal import Cryptography
package import EngineAPI
internal import JSONText
package import Primitives

/// The problems with the rotation of one credential. They are stored, so that only a repair clears them, and not a
/// restart of the server.
package struct RotationReport: Sendable {
  private struct Stored: Record, Equatable {
    var name: String = ""
    /// The error messages, keyed by the kind of problem.
    var reasons: StringMap<String> = [:]
    /// The deadline for the next step of the client that rotates a KV secret. A killed client reports nothing, so a
    /// missed deadline counts as an interrupted rotation.
    var nextStep: Timestamp?

    func reason(_ kind: EngineProblem.Kind, now: Timestamp?) -> String? {
      guard reasons[kind.rawValue] == nil, kind == .rotation, let now, let nextStep, nextStep < now else {
        return reasons[kind.rawValue]
      }
      return "the rotation was interrupted, and the stored value may be dead: run it again"
    }

    static let schema: RecordSchema<Stored> = RecordSchema("the report of a rotation") { report in
      report.state(\.name, "name").essential()
      report.state(\.reasons, "reasons")
      report.state(\.nextStep, "next_step")
    }
  }

  private static let folder: String = "rotation-reports/"
  /// The maximum number of stored reports to read for the server's list of problems, which shows fewer than that.
  private static let maxListed: Int = 100

  private let context: MountContext
  package let name: String
  private let path: String
  private let stored: StoredRecord<Stored>

  /// Opens the stored report of problems with one credential's rotation.
  /// - Parameters:
  ///   - name: the credential's name in the server's list of problems.
  ///   - path: the API path of the report's events. Whoever may read that path gets them.
  package init(_ context: MountContext, name: String, path: String) {
    self.context = context
    self.name = name
    self.path = path
    stored = StoredRecord(context.storage, Self.folder + Hex.encode(HashFunction.sha256.digest(of: Array(name.utf8))))
  }

  package static func problems(in storage: StorageView, now: Timestamp? = nil) throws -> [EngineProblem] {
    let reports = StoredCollection<Stored>(storage, folder)
    let names = try reports.names(limit: maxListed + 1)
    let problems = try names.prefix(maxListed).compactMap { try reports[$0].get() }.flatMap { report in
      EngineProblem.Kind.allCases.compactMap { kind in
        report.reason(kind, now: now).map { EngineProblem(kind, of: report.name, error: $0) }
      }
    }
    if names.count <= maxListed { return problems }
    return problems + [EngineProblem(.omitted, of: "", error: "only \(maxListed) reports of rotations were read")]
  }

  package func reason(_ kind: EngineProblem.Kind) throws -> String? {
    try stored.get()?.reason(kind, now: context.clock.now())
  }

  /// Sets the error message for each given kind of problem. A nil message clears that problem.
  package func set(_ reasons: KeyValuePairs<EngineProblem.Kind, String?>, in transaction: inout Transaction) throws {
    try change(in: &transaction) { for (kind, reason) in reasons { $0.reasons[kind.rawValue] = reason } }
  }

  package func expectStep(by time: Timestamp?, in transaction: inout Transaction) throws {
    try change(in: &transaction) { $0.nextStep = time }
  }

  private func change(in transaction: inout Transaction, _ edit: (inout Stored) -> Void) throws {
    let before = try stored.get(in: &transaction) ?? Stored(name: name)
    var report = before
    edit(&report)
    if report == before { return }
    if report == Stored(name: name) { delete(in: &transaction) } else { stored.put(report, in: &transaction) }
  }

  package func delete(in transaction: inout Transaction) { transaction.delete(stored.key) }

  /// Sends an event about a rotation problem. The event omits the error message, which quotes the other system.
  package func announce(_ kind: EngineProblem.Kind) {
    context.report(ChangeEvent("rotation/" + kind.rawValue, path: path, isModified: false, metadata: ["name": name]))
  }

  /// Stores or announces the problem in the outcome of a rotation, and must be called after each run. Clearing problems
  /// is left to the `RotationTarget`, in the transactions of `publish` and `forget`.
  package func note(_ outcome: Rotation.Outcome) throws {
    switch outcome {
    case .rotated, .waiting: break
    case .unverified: announce(.unverified)
    case .undone: announce(.rotation)
    case .unfinished(let text):
      let isNew = try reason(.rotation) == nil
      try context.storage.transaction { try set([.rotation: text], in: &$0) }
      if isNew { announce(.rotation) }
    }
  }
}

extension Rotation.Outcome {
  /// The warnings for the API response to a rotation: one if the new password is unverified, and otherwise none.
  package var warnings: [String] {
    guard case .unverified(let reason) = self else { return [] }
    return ["The new password is unproven: it was accepted, but the server has not logged in with it: \(reason)"]
  }

  package var failure: String? {
    switch self {
    case .undone(let reason), .unfinished(let reason): reason
    case .rotated, .unverified, .waiting: nil
    }
  }

  package var isUnfinished: Bool { if case .unfinished = self { true } else { false } }
}

extension Rotation.Stage: Choice {}
