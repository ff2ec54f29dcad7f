internal import EngineAPI
internal import Primitives
internal import StorageAPI

extension VersionedSecrets {
  func deleteVersions(_ call: Call) throws -> Reply {
    let author = Self.author(call)
    return try change(call, "delete", field: "deleted_versions", missing: "No version number provided") {
      metadata, numbers, _, _ in
      numbers.reduce(false) { metadata.delete($1, at: call.now, by: author) || $0 }
    }
  }

  func undeleteVersions(_ call: Call) throws -> Reply {
    let author = Self.author(call, operation: "undelete")
    return try change(call, "undelete", field: "undeleted_versions", missing: "No version number provided") {
      metadata, numbers, transaction, _ in
      let deletion = metadata.deletionTime(try configuration(&transaction), now: call.now)
      return numbers.reduce(false) { metadata.undelete($1, deletion: deletion, by: author) || $0 }
    }
  }

  func destroyVersions(_ call: Call) throws -> Reply {
    var warning: String?
    let reply = try change(call, "destroy", field: "destroyed_versions", missing: "no version number provided") {
      metadata, numbers, transaction, key in
      warning = try removeFromJournal(versions: numbers, key: key, metadata, &transaction)
      var isChanged = false
      for number in numbers where metadata.destroy(number) {
        transaction.delete(Self.versionKey(key, number))
        isChanged = true
      }
      return isChanged
    }
    guard let warning, let event = reply.event else { return reply }
    var warned = Reply.warning(warning).reporting(event)
    warned.headers = reply.headers
    return warned
  }

  /// Changes a key's metadata with `body`. Stores the result if `body` returns true.
  /// - Parameters:
  ///   - operation: the first part of the request's path.
  ///   - field: the name under which the event lists the versions.
  private func change(
    _ call: Call, _ operation: String, field: String, missing: String,
    _ body: (inout KeyMetadata, _ numbers: [Int64], inout Transaction, _ key: String) throws -> Bool
  ) throws -> Reply {
    let key = try Self.key(call)
    let numbers = try call[Fields.versions] ?? []
    if numbers.isEmpty { throw EngineError.invalid(missing) }
    let wantsHints = WriteHints.areWanted(by: call, readingOneOf: ["data/", "metadata/", "subkeys/"])
    return try storage.transaction { transaction in
      let stored = try metadata(key, &transaction)
      let hints = wantsHints ? WriteHints.unchangedVersions(numbers, of: stored, restores: operation == "undelete") : []
      let reply = Reply.none.warningInHeaders(hints)
      guard var metadata = stored, try body(&metadata, numbers, &transaction, key) else { return reply.unchanged() }
      transaction.put(Self.metadataKey(key), metadata.encoded)
      // As in Vault, restoring a version that is not deleted has an author and an event.
      let isSame = numbers.allSatisfy { metadata[$0] == stored?[$0] }
      return (isSame ? reply.unchanged() : reply)
        .reporting(Self.event(operation, operation, key, metadata, named: (field, numbers)))
    }
  }
}
