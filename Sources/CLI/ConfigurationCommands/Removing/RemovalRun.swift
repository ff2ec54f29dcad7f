internal import Client
internal import ConfigurationAsCode
internal import Primitives

/// Carries out a `Removal` around the other changes of a run. It records the declared objects before any is written,
/// so that even those of an interrupted run are known, and deletes last, when their successors exist.
struct RemovalRun {
  private(set) var made: [Change] = []
  private(set) var failures: [ChangeRun.Failure]
  private(set) var warnings: [String] = []
  private let removal: Removal
  private let client: APIClient

  init(recording removal: Removal, _ client: APIClient) {
    self.removal = removal
    self.client = client
    failures = removal.failures
    guard let record = removal.record, let stored = write(record), let error = removal.readError,
      let owner = removal.owner
    else { return }
    let removed = (stored.removed ?? []).filter { RecordedPath($0) != nil }
    guard !removed.isEmpty else { return }
    fail("owner", "Cannot read \(owner.path) (\(error.summary)), so these are not deleted: \(Removal.list(removed))")
  }

  /// - Parameter areOthersMade: whether all other changes of the run have had their effect.
  mutating func finish(areOthersMade: Bool) {
    guard !removal.changes.isEmpty else { return }
    guard areOthersMade else {
      let titles = removal.changes.map(\.object.title)
      return fail("deletions", "Not deleted before the other changes are made: \(Removal.list(titles))")
    }
    var hasRoleStayed = false
    for change in removal.changes {
      let title = change.object.title
      if hasRoleStayed, DenialUse.denies(change.object) {
        fail(title, "Kept \(title), because it has a deny, and a role that may have it was not deleted")
        continue
      }
      do throws(APIError) {
        try delete(change.object)
        made.append(change)
      } catch {
        fail(title, "Error deleting \(title), which the files no longer declare: \(error)")
        hasRoleStayed = hasRoleStayed || change.object.kind.isLoginRole
        if case .unreachable = error { return }
      }
    }
    guard var record = removal.record, !made.isEmpty else { return }
    let gone = StringSet(made.map(\.object.recordedPath))
    record.removed = record.removed?.filter { !gone.contains($0) }
    _ = write(record)
  }

  private func delete(_ object: ConfigurationObject) throws(APIError) {
    let request = APIRequest("DELETE", object.path)
    try client.entering(object.namespace).withUntrustedPaths.accepted(request)
    guard try ServerReader(client, namespace: object.namespace).stored(object) == nil else {
      throw .malformed("the request was accepted, but had no effect. Check the proxies before the server")
    }
  }

  private mutating func write(_ record: OwnerRecord) -> OwnerRecord? {
    guard let owner = removal.owner else { return nil }
    do throws(APIError) { return try record.write(at: owner.path, client) } catch {
      let start = "Cannot write \(owner.path) (\(error.summary)), so "
      if owner.isExplicit {
        fail("owner", start + "policies and roles that are removed from the files may keep working")
      } else {
        warnings.append(start + "the web UI does not warn before changes by hand")
      }
      return nil
    }
  }

  private mutating func fail(_ subject: String, _ text: String) {
    failures.append(ChangeRun.Failure(subject: subject, text: text))
  }
}
