internal import EngineAPI
internal import JSONText
internal import Primitives

extension VersionedSecrets {
  enum Fields {
    static let path = Field.string("path", "The key of the secret.")
    static let data = Field<JSONValue>(
      "data", kind: .object, help: "The value of the secret, a JSON object.", required: true, secret: true
    ) {
      (raw) throws(FieldMismatch) in
      switch raw {
      case .object, .null: return raw
      default: throw FieldMismatch("'' expected a map, got '\(Coercion.name(raw))'")
      }
    }
    static let history: Field<[JSONValue]> = Field<[JSONValue]>(
      "history", kind: .any,
      help: "Instead of `data`, for a new secret: up to 1,000 values, oldest first. Readers see all versions or none.",
      secret: true
    ) { (raw) throws(FieldMismatch) in
      guard let values = raw.arrayValue, (1...1000).contains(values.count), values.allSatisfy({ $0.objectValue != nil })
      else { throw FieldMismatch("expected a list of 1 to 1,000 objects") }
      return values
    }
    static let options = Field.object(
      "options", "\"cas\": write only if this is the number of the current version. 0 means that there is none.")
    static let version = Field.int("version", "The version to read. 0 means the current version.")
    static let versions = Field.commaInts("versions", "The numbers of the versions.", required: true)
    static let depth = Field.int("depth", "The maximum number of levels. 0 means no limit.")
    static let maxVersions = Field.int(
      "max_versions",
      "How many versions to keep, or 10 for 0. A secret can keep more than the mount, and a lower limit is refused.")
    static let casRequired = Field.bool("cas_required", "Whether each write must contain the check-and-set option.")
    static let mountDeleteVersionAfter = Field.signedDuration(
      "delete_version_after",
      "Delete versions after this time. 0 means never. A negative value disables deletion by time for all keys.")
    static let deleteVersionAfter = Field.duration(
      "delete_version_after",
      "Delete versions after this time. 0 means the mount's setting. Refused if that is negative.")
    static let customMetadata = Field.object(
      "custom_metadata", "Key-value pairs that describe the secret. At most 64.")
    static let all = Field.bool("all", "List all secrets with a rotation interval, not only those that are due.")
    static let quick: Field<Bool> = Field.bool("quick", "Stop after 2,000 secrets. The response then has `truncated`.")
    static let excludeDeleted = Field.bool(
      "exclude_deleted", "Omit keys whose current version has a deletion time.")
  }

  static func upgradeFirst(_ handler: @escaping Route<VersionedSecrets>.Handler)
    -> Route<VersionedSecrets>.Handler
  {
    { engine, call in
      try engine.finishUpgrade()
      return try handler(engine, call)
    }
  }

  static let routes: [Route<VersionedSecrets>] = [
    Route(
      "config",
      fields: [
        Fields.maxVersions.description, Fields.casRequired.description, Fields.mountDeleteVersionAfter.description,
      ],
      summary: "Settings for all keys of this mount",
      help: "A write changes only the settings that it contains. A key can have its own settings, too.",
      [
        .read: upgradeFirst { engine, _ in try engine.readConfiguration() },
        .update: upgradeFirst { engine, call in try engine.writeConfiguration(call) },
        .list: { _, call in wrongPath(call) },
      ]),
    Route("data", traits: [.hidden, .freeFields], summary: "The folder of all secrets", rootHandlers),
    Route(
      "data/{path...}", traits: [.nonBlocking, .pureReads, .reportsChanges, .changesSecret, .storesBody],
      fields: [
        Fields.path.description, Fields.data.description, Fields.options.description, Fields.version.description,
        Fields.history.description,
      ],
      summary: "Read, write, patch and delete secrets",
      help: """
        Each write creates a new version. With options {"cas": N}, the write succeeds only if N is the number of the \
        current version; 0 means that there is none. A patch (application/merge-patch+json) changes only the fields \
        that it contains. A delete marks the current version as deleted; undelete restores it.
        """,
      exists: { engine, call in try engine.exists(key(call)) },
      [
        .read: upgradeFirst { engine, call in try engine.readData(call) },
        .update: upgradeFirst { engine, call in try engine.writeData(call) },
        .patch: upgradeFirst { engine, call in try engine.patchData(call) },
        .delete: upgradeFirst { engine, call in try engine.deleteCurrent(call) },
        .list: { _, call in wrongPath(call) },
      ]),
    Route("delete", traits: [.hidden, .freeFields], summary: "The folder of all secrets", rootHandlers),
    Route(
      "delete/{path...}", traits: .changesSecret, fields: [Fields.path.description, Fields.versions.description],
      summary: "Delete versions of a secret",
      help: "Marks versions as deleted. Undelete restores them.",
      [
        .update: upgradeFirst { engine, call in try engine.deleteVersions(call) },
        .list: { _, call in wrongPath(call) },
      ]),
    Route("undelete", traits: [.hidden, .freeFields], summary: "The folder of all secrets", rootHandlers),
    Route(
      "undelete/{path...}", traits: .changesSecret, fields: [Fields.path.description, Fields.versions.description],
      summary: "Restore deleted versions of a secret",
      help: "Destroyed and trimmed versions cannot be restored.",
      [
        .update: upgradeFirst { engine, call in try engine.undeleteVersions(call) },
        .list: { _, call in wrongPath(call) },
      ]),
    Route("destroy", traits: [.hidden, .freeFields], summary: "The folder of all secrets", rootHandlers),
    Route(
      "destroy/{path...}", traits: .changesSecret, fields: [Fields.path.description, Fields.versions.description],
      summary: "Permanently delete the values of versions",
      help: "The metadata of the versions remains.",
      [
        .update: upgradeFirst { engine, call in try engine.destroyVersions(call) },
        .list: { _, call in wrongPath(call) },
      ]),
    Route(
      "metadata", traits: [.hidden, .freeFields, .pureReads], fields: listFields, summary: "The folder of all secrets",
      rootHandlers.merging([.list: listHandler, .scan: listHandler]) { $1 }),
    Route(
      "metadata/{path...?}", names: .withoutTrailingSlashes, traits: [.nonBlocking, .pureReads, .changesSecret],
      fields: [
        Fields.path.description, Fields.maxVersions.description, Fields.casRequired.description,
        Fields.deleteVersionAfter.description, Fields.customMetadata.description,
      ] + listFields,
      summary: "Metadata and settings of a secret; lists of secrets",
      help: """
        A write changes only the settings that it contains, and creates the key if it does not exist. A delete \
        removes the key with all its versions. A list contains the keys and subfolders of a folder. Subfolders end \
        with a slash. A scan contains the keys of all subfolders instead.

        `SCAN secret/metadata/shop`, or `GET` with `scan=true`, returns the relative names of all secrets below a \
        folder, sorted by bytes, such as `["db", "mail/smtp"]`. Version 1 has no `metadata/` in the path. A scan \
        needs the `scan` capability, and omits subfolders that the token may neither list nor scan.

        To paginate, pass the last name that you got: `?limit=100&after=db`. Only the last page is short, and an \
        empty one has status 404. A response can hold at most 32 MiB of names.
        """,
      exists: { engine, call in try engine.exists(key(call)) },
      [
        .read: upgradeFirst { engine, call in try engine.readMetadata(call) },
        .update: upgradeFirst { engine, call in try engine.writeMetadata(call) },
        .patch: upgradeFirst { engine, call in try engine.patchMetadata(call) },
        .delete: upgradeFirst { engine, call in try engine.deleteMetadata(call) },
        .list: listHandler,
        .scan: listHandler,
      ]
    ).reportingOverriddenLimits,
    Route(
      "rotation/{path...?}", traits: .hidden,
      fields: [Fields.path.description, Fields.all.description, Fields.quick.description],
      summary: "Secrets that are due for rotation",
      [.list: upgradeFirst { engine, call in try engine.listRotations(call) }]),
    statusRoute, journalRoute, changesRoute,
    // Without sudo, a rule for the top folder, such as `secret/+/`, would reveal the names in all folders.
    Route(
      "ages/", traits: [.hidden, .sudo], fields: KeyPage.fields, summary: "When each secret got its current value",
      [.list: upgradeFirst { engine, call in try engine.listAges(call) }]),
    Route(
      "subkeys", traits: [.hidden, .freeFields], summary: "No endpoint", handlers { _, call in try noEndpoint(call) }),
    Route(
      "subkeys/{path...?}", names: .withoutTrailingSlashes, traits: .pureReads,
      fields: [Fields.path.description, Fields.version.description, Fields.depth.description],
      summary: "The field names of a secret without the values",
      help: "The response contains null instead of each value.",
      [.read: upgradeFirst { engine, call in try engine.readSubkeys(call) }]),
    Route(
      "{path...?}", traits: [.hidden, .freeFields], summary: "No endpoint", handlers { _, call in try noEndpoint(call) }
    ),
  ]

  private static let listHandler: Route<VersionedSecrets>.Handler = upgradeFirst { try $0.listKeys($1) }
  private static let listFields: [FieldDescription] = [Fields.excludeDeleted.description] + ListPage.fields

  private static let rootHandlers = handlers { _, call in
    // Only `metadata` supports lists.
    call.operation == .list ? wrongPath(call) : rootReply
  }
}
