internal import Client
internal import CommandFramework
internal import ConfigurationAsCode
internal import JSONText
internal import Primitives

/// What a run does about the policies and login roles that its files no longer declare.
///
/// The owner's record on the server names what the files declared before. An object stays in that record until a run
/// has seen that it is gone, or that another owner declares it. So what fails, or is spared for now, is tried again.
/// Without an owner nothing can be deleted, and the run can only name what applications have left.
final class Removal {
  /// Roles come before policies.
  private(set) var changes: [Change] = []
  /// Why access stays that may have to end. The other changes are made anyway.
  private(set) var failures: [ChangeRun.Failure] = []
  /// Without an owner: what removed applications have left.
  private(set) var leftovers: [ConfigurationObject] = []
  let owner: Ownership?
  /// What the run records before its first change. Nil if it must leave the record alone.
  private(set) var record: OwnerRecord?
  /// Why the earlier record is unknown.
  private(set) var readError: APIError?

  private let comparison: ServerComparison
  private var earlier: OwnerRecord?
  private var warnings: [String] = []

  init(after comparison: ServerComparison, owner: Ownership?, files: FileSelection, warn: (String) -> Void) {
    self.comparison = comparison
    self.owner = owner
    if let owner { plan(owner, files) }
    if files == .folders || files == .allFiles { findLeftovers() }
    for warning in warnings { warn(warning) }
  }

  /// Whether an earlier run of the owner has applied the object for the same application. That is still known after
  /// somebody has deleted or replaced the application's policy.
  func hasApplied(_ object: ConfigurationObject) -> Bool {
    guard let application = earlier?.application(of: object.recordedPath) else { return false }
    return application == record?.application(of: object.recordedPath)
  }

  private func plan(_ owner: Ownership, _ files: FileSelection) {
    var next = OwnerRecord(comparison.declared, owner)
    // A watch without an owner deletes nothing, so it has nothing to remember.
    if !owner.isExplicit { next.removed = [] }
    let earlier: OwnerRecord
    do throws(APIError) { earlier = OwnerRecord(try comparison.client.stored(owner.path)?.data ?? [:]) } catch {
      readError = error
      record = next
      return
    }
    let missing = earlier.paths(missingIn: next)
    let removed = missing.filter { RecordedPath($0) != nil }
    guard owner.continues(earlier.source) || removed.isEmpty else {
      let text =
        "Other files (\(PlainText.oneLine(earlier.source))) use the owner \"\(owner.name)\", so these are not "
        + "recorded, and what they no longer declare is not deleted. Give them a name of their own with -owner"
      return owner.isExplicit ? fail("owner", text) : warnings.append(text)
    }
    self.earlier = earlier
    if owner.isExplicit, let cause = comparison.declared.isEmpty ? "the files are empty" : files.gap {
      next.keepObjects(of: earlier)
      let text = "Not deleted, because \(cause): \(Self.list(removed))"
      if !removed.isEmpty { if case .unreadable = files { fail("files", text) } else { warnings.append(text) } }
    } else if owner.isExplicit {
      next.removed = planDeletions(missing)
    }
    record = next
  }

  /// Returns the paths that the record has to keep until they are deleted.
  private func planDeletions(_ paths: [String]) -> [String] {
    var reader = RecordedObjectReader(
      comparison.client, existing: comparison.namespaces.filter(\.exists).map(\.declared.namespace))
    var remembered = paths.filter { isPruned($0) && RecordedPath($0) != nil }
    var objects: [ConfigurationObject] = []
    var others: [String] = []
    for path in paths where !isPruned(path) {
      do throws(APIError) {
        guard let recorded = RecordedPath(path), try !reader.meanings(of: recorded).isEmpty else {
          others.append(path)
          continue
        }
        guard let object = try reader.object(at: recorded) else { continue }
        if let other = try otherOwner(of: object) {
          warnings.append(
            "Kept \(object.title), because the owner \"\(other)\" declares it. "
              + "If its files are gone, delete sys/config/owners/\(other).")
          continue
        }
        objects.append(object)
      } catch { failToCheck(path, error) }
      remembered.append(path)
    }
    if !others.isEmpty {
      warnings.append("No longer declared, and left alone: \(Self.list(others))")
    }
    // Which roles go decides who still has a policy.
    planDeletions(of: objects.filter(\.kind.isLoginRole))
    planDeletions(of: objects.filter { !$0.kind.isLoginRole })
    return remembered
  }

  private func planDeletions(of objects: [ConfigurationObject]) {
    var needs: StringMap<LoginNeeds> = [:]
    for object in objects {
      let deletion = Change(deleting: object)
      let client = comparison.client.entering(object.namespace)
      do throws(APIError) {
        if needs[object.namespace] == nil {
          needs[object.namespace] = try LoginNeeds(
            in: object.namespace, client, token: try LoginNeeds.token(of: client),
            readsEmergencyAccesses: !object.kind.isLoginRole)
        }
        if comparison.options.inside(object.namespace).isDestroyable(object) {
          changes.append(deletion)
        } else if let objection = needs[object.namespace]?.objection(to: deletion) {
          warnings.append(objection)
        } else if let use = DenialUse(of: object, after: comparison.changes + changes),
          let objection = try use.objection(client.withUntrustedPaths)
        {
          warnings.append(objection)
        } else {
          changes.append(deletion)
        }
      } catch { failToCheck(object.title, error) }
    }
  }

  /// Under an owner, these are from before its first run, or from other files.
  private func findLeftovers() {
    let known = StringSet(owner?.isExplicit == true ? earlier?.paths(missingIn: OwnerRecord([:])) ?? [] : [])
    var titles: [String] = []
    do throws(APIError) {
      for part in comparison.namespaces where part.exists {
        for object in try part.declared.leftovers(in: part.state, comparison.client)
        where !known.contains(object.recordedPath) && !isPruned(object.recordedPath) {
          guard try otherOwner(of: object) == nil else { continue }
          titles.append("\(object.title) of the application \"\(object.app)\"")
          if owner?.isExplicit != true { leftovers.append(object) }
        }
      }
    } catch {
      return fail("leftovers", "Error checking whether a removed application still has access: \(error.summary)")
    }
    guard !titles.isEmpty, owner?.isExplicit != true || earlier != nil else { return }
    let text = "These still give access, although the files do not declare them: \(Self.list(titles)). Delete them"
    if owner?.isExplicit == true { return warnings.append(text + ", or give their files an owner of their own.") }
    fail(
      "leftovers",
      text + ", or apply their files with an -owner. Under an owner, the command itself deletes what you remove later")
  }

  /// Whether the comparison deletes the object, or the auth method or namespace that has it.
  private func isPruned(_ path: String) -> Bool {
    comparison.changes.contains { change in
      let object = change.object
      guard change.action == .delete else { return false }
      if object.recordedPath == path { return true }
      let folder = object.namespace + (object.kind.name == "namespace" ? object.name : object.shortPath) + "/"
      return ["namespace", "mount", "auth_method"].contains(object.kind.name) && path.hasPrefix(folder.lowercased())
    }
  }

  /// The server also looks in the namespaces above, whose records the token may not read.
  private func otherOwner(of object: ConfigurationObject) throws(APIError) -> String? {
    let claim = try comparison.client.entering(object.namespace)
      .sendVerified(APIRequest("GET", "sys/internal/ui/owner", query: [(name: "path", value: object.path)])).data
    guard claim?["declared"] == true else { return nil }
    guard var names = claim?["owners"]?.arrayValue?.compactMap(\.stringValue) else {
      throw .malformed("the server does not say which owners declare it")
    }
    if readError != nil || earlier?.declares(object.recordedPath) == true,
      let own = names.firstIndex(where: { $0 == owner?.name })
    {
      names.remove(at: own)
    }
    return names.first.map { PlainText.oneLine($0) }
  }

  private func failToCheck(_ subject: String, _ error: APIError) {
    fail(subject, "Cannot check whether \(subject) may be deleted, which the files no longer declare: \(error)")
  }

  private func fail(_ subject: String, _ text: String) {
    failures.append(ChangeRun.Failure(subject: subject, text: text))
  }

  static func list(_ names: [String]) -> String {
    PlainText.oneLine(names.listed(atMost: 30))
  }
}
