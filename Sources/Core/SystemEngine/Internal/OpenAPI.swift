internal import EngineAPI
internal import JSONText
internal import Kernel
internal import OpenAPI
internal import Primitives

private enum Fields {
  static let generic = Field.bool("generic_mount_paths", "Use parameters instead of the mounts' paths.")
  static let context = Field.string("context", "Ignored. Accepted for compatibility.")
}

extension SystemEngine {
  static let specificationRoutes: [Route<SystemEngine>] = [
    Route(
      "internal/specs/openapi", traits: .optionalToken,
      fields: [Fields.generic.description, Fields.context.description], summary: "The API as an OpenAPI document",
      [.read: { try specification($1) }, .update: { try specification($1) }])
  ]

  private static func specification(_ call: Call) throws -> Reply {
    let session = try call.session
    let namespace = try call.namespace
    let token = try call.session.token
    let usesParameters = try call[Fields.generic] ?? false
    var document = OpenAPIDocument(version: session.node.settings.version)
    for mountClass in [MountClass.secret, .auth] {
      for mount in namespace.mounts.all(mountClass) {
        if try visibility(of: mount, token, call) == .hidden { continue }
        let entry = mount.entry
        let isFixed = mount.type.isSingleton || !usesParameters
        let parameter = entry.type + "_mount_path"
        let prefix =
          isFixed ? entry.requestPath : (mountClass == .auth ? "auth/" : "") + "{\(parameter)}/"
        document.add(
          namespace.routes(of: mount), below: prefix,
          tag: mountClass == .auth ? "auth" : entry.engineName == "system" ? "system" : "secrets",
          mountParameter: isFixed ? nil : parameter)
      }
    }
    return Reply(.plain(JSONText(document.json)))
  }
}
