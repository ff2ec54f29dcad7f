internal import EngineAPI
internal import JSONText
internal import Primitives

extension LDAPMount {
  static let returnedAccounts: Field<[String]> = .commaStrings(
    "service_account_names", "The accounts to return. Optional if the caller has borrowed only one.")
  private static let actions = ["/status", "/check-out", "/check-in"]

  static let libraryRoutes: [Route<LDAPMount>] = [
    Route("library/", summary: "The names of all sets").listing(\.library),
    Route(
      "library/manage/{name...}", outbound: [.update], fields: [name.description, returnedAccounts.description],
      summary: "Return accounts of a set for anybody (library/manage/NAME/check-in)",
      [
        .update: { mount, call in
          let path = nameInPath(call)
          guard path.hasSuffix("/check-in") else { throw EngineError.unsupportedPath }
          return try mount.checkIn(String(path.dropLast("/check-in".utf8.count)), call, isOperator: true)
        }
      ]),
    Route(
      "library/{name}/status", fields: [name.description], summary: "Which accounts of a set are available",
      [.read: { mount, call in try mount.status(call.capture(name.name)) }]),
    Route(
      "library/{name}/check-out", fields: [name.description, LibrarySet.ttlField.description],
      summary: "Borrow an account, with a lease",
      [.update: { mount, call in try mount.checkOut(call.capture(name.name), call) }]),
    Route(
      "library/{name}/check-in", traits: .changesData, outbound: [.update],
      fields: [name.description, returnedAccounts.description],
      summary: "Return borrowed accounts. Their passwords are changed",
      [.update: { mount, call in try mount.checkIn(call.capture(name.name), call, isOperator: false) }]),
    Route(
      "library/{name...}", outbound: [.update, .create], fields: [name.description] + LibrarySet.fields,
      summary: "A set of accounts that clients can borrow",
      help: "The passwords of all accounts are changed when they are added. An account belongs to one set.",
      exists: { mount, call in
        let name = nameInPath(call)
        return try action(name) != nil || mount.library[name].exists()
      },
      [
        .list: { mount, call in try mount.list(Folder.library, call) },
        .read: { mount, call in
          let name = nameInPath(call)
          if case (let set, "/status")? = action(name) { return try mount.status(set) }
          return try mount.library[name].get().map { .data($0.responseFields) } ?? .none
        },
        .update: { mount, call in
          let name = nameInPath(call)
          switch action(name) {
          case (let set, "/check-out")?: return try mount.checkOut(set, call)
          case (let set, "/check-in")?: return try mount.checkIn(set, call, isOperator: false)
          default: return try mount.writeLibrarySet(name, call)
          }
        },
        .delete: { mount, call in try mount.deleteLibrarySet(nameInPath(call)) },
      ]),
  ]

  /// Sets with slashes in their names match none of the routes above: `library/team/ops/check-out`.
  private static func action(_ path: String) -> (set: String, action: String)? {
    actions.first { path.hasSuffix($0) }.map { (String(path.dropLast($0.utf8.count)), $0) }
  }

  func requiredSet(_ name: String) throws -> LibrarySet {
    guard let set = try library[name].get() else { throw EngineError.invalid("\"\(name)\" doesn't exist") }
    return set
  }

  private func status(_ name: String) throws -> Reply {
    var object = JSONObject()
    for username in try requiredSet(name).usernames {
      var status: JSONObject = ["available": true]
      if let checkOut = try account(ManagedAccount.id(username))?.checkOut {
        status = ["available": false, "borrower_client_token": .string(checkOut.tokenHash)]
        if !checkOut.entityID.isEmpty { status["borrower_entity_id"] = .string(checkOut.entityID) }
      }
      object[username] = .object(status)
    }
    return .data(object.sorted)
  }
}
