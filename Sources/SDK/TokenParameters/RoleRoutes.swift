package import EngineAPI
package import JSONText
internal import Primitives

/// An auth method whose roles are stored at `role/NAME`, with the name in lower case.
package protocol StoresRoles: Engine {
  var storage: StorageView { get }

  /// The role as responses show it. Nil if it does not exist.
  func roleFields(_ name: String) throws -> JSONObject?

  func writeRole(_ name: String, _ call: Call) throws -> Reply
}

extension StoresRoles {
  private static var folder: String { "role/" }

  /// - Parameter name: in lower case.
  package static func roleKey(_ name: String) -> String { folder + name }

  package static var names: NameForm { .lowercased }

  private static func name(_ call: Call) -> String { call.capture("name") }

  /// The routes that list, read, write and delete roles.
  /// - Parameters:
  ///   - fields: those of a role.
  ///   - writes: how a write changes a role, for the help.
  package static func makeRoleRoutes(_ fields: [FieldDescription], writes: String) -> [Route<Self>] {
    [
      Route(
        "role/", fields: ListPage.fields, summary: "List the roles",
        [.list: { engine, call in try ListPage(call).reply(folder, in: engine.storage) }]),
      Route(
        "role/{name}", fields: fields, summary: "Read, write and delete a role",
        help: writes, exists: { engine, call in try engine.roleFields(name(call)) != nil },
        [
          .read: { engine, call in try engine.roleFields(name(call)).map { .data($0) } ?? .none },
          .update: { engine, call in try engine.writeRole(name(call), call) },
          .delete: { engine, call in
            try engine.storage.delete(roleKey(name(call)))
            return .none
          },
        ]),
    ]
  }
}
