internal import EngineAPI
internal import Primitives
internal import StorageAPI
internal import TokenParameters

private let machineField = Field.string("instance_id", "The ID of the machine.")

extension AWSMethod {
  func accessEntry(_ machine: String) throws -> AccessEntry? {
    try storage.get(AccessEntry.folder + machine).map { try AccessEntry($0.bytes) }
  }

  static let accessListRoutes: [Route<AWSMethod>] = [
    Route(
      "identity-accesslist/", otherNames: ["identity-whitelist/"], fields: ListPage.fields,
      summary: "List the machines that have logged in",
      [.list: { engine, call in try ListPage(call).reply(AccessEntry.folder, in: engine.storage) }]),
    Route(
      "identity-accesslist/{instance_id}", names: .exact, otherNames: ["identity-whitelist/{instance_id}"],
      fields: [machineField.description],
      summary: "Read or delete the entry of a machine that has logged in",
      help: "After its entry is deleted, a machine can log in without the nonce of its first login.",
      [
        .read: { engine, call in
          try engine.accessEntry(call.capture("instance_id")).map { .data($0.responseFields) } ?? .none
        },
        .delete: { engine, call in
          try engine.storage.delete(AccessEntry.folder + call.capture("instance_id"))
          return .none
        },
      ]),
  ]
}
