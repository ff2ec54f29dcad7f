internal import EngineAPI
internal import JSONText
internal import Primitives
internal import TokenParameters

extension CertMethod {
  private static let nameField = Field.string("name", "The name of the role. Case-insensitive.")
  private static let listNameField = Field.string("name", "The name of the revocation list. Case-insensitive.")

  static let routes: [Route<CertMethod>] = [
    Route(
      "login", traits: .login, outbound: [.update], fields: [loginRoleField.description],
      summary: "Log in with a TLS client certificate",
      help: """
        The client shows its certificate when it connects. The first role that accepts it issues the token. Roles for \
        a single certificate come first.
        """,
      loginRole: { engine, call in try engine.match(call, requestedRole(call)).name },
      [.update: { engine, call in try engine.login(call) }]),
    Route(
      "certs/", fields: ListPage.fields, summary: "List the roles",
      [.list: { engine, call in try ListPage(call).reply(roles, in: engine.storage) }]),
    Route(
      "certs/{name}", fields: [nameField.description] + roleFields,
      summary: "Read, write and delete a role",
      help: """
        A role accepts the certificates that its authorities issued, or exactly one certificate. A write changes only \
        the fields that it contains.
        """,
      [
        .read: { engine, call in try engine.readRole(call) },
        .update: { engine, call in try engine.writeRole(call) },
        .delete: { engine, call in try engine.deleteRole(call) },
      ]),
    Route(
      "crls/", fields: ListPage.fields, summary: "List the revocation lists",
      [.list: { engine, call in try ListPage(call).reply(revocationLists, in: engine.storage) }]),
    Route(
      "crls/{name}", outbound: [.create, .update],
      fields: [listNameField.description] + revocationListFields, summary: "Read, write and delete a revocation list",
      help: "Certificates on any of the lists cannot log in. Lists with a URL are fetched again regularly.",
      [
        .read: { engine, call in try engine.readRevocationList(call) },
        .update: { engine, call in try engine.writeRevocationList(call) },
        .delete: { engine, call in try engine.deleteRevocationList(call) },
      ]),
    Route(
      "config", fields: CertConfiguration.fields, summary: "Read and write the settings of the auth method",
      [
        .read: { engine, _ in .data(try engine.configuration().object) },
        .update: { engine, call in try engine.writeConfiguration(call) },
      ]),
    checkRoute,
  ]
}
