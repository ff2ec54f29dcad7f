internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import LoginMFA
internal import Primitives

extension IdentityEngine {
  static let enrolmentListRoutes: [Route<IdentityEngine>] = [
    Route(
      "mfa/enrolments", summary: "The ids of the entities that are enrolled, for each MFA method",
      [.read: { try allEnrolments($1) }]),
    Route(
      "mfa/enrolments-self", traits: .noPolicy, summary: "The caller's TOTP methods",
      help: "Those in which the caller is enrolled, and those in which the caller's policies allow an enrolment.",
      [.read: { try ownEnrolments($1) }]),
  ]

  private static func allEnrolments(_ call: Call) throws -> Reply {
    let mfa = try call.mfa
    let entities: [(String, JSONValue)] = try mfa.configuration.methods.map { method in
      (method.id, .strings(try mfa.enrolments.entityIDs(methodID: method.id)))
    }
    return .data(["entity_ids": .object(JSONObject(entities))])
  }

  private static func ownEnrolments(_ call: Call) throws -> Reply {
    guard let entity = try call.identity.store.entity(ofTokens: call.principal?.entityID ?? "") else {
      return .data(["methods": .array([])])
    }
    var methods: [JSONValue] = []
    for method in try call.mfa.configuration.methods {
      guard case .totp(let settings) = method.settings else { continue }
      let isEnrolled = try call.mfa.enrolments.existing(entityID: entity.id, methodID: method.id) != nil
      let mayEnrol = try call.session.wouldAllow(
        .update, path: call.mountPoint + "mfa/method/totp/generate", parameters: ["method_id": .string(method.id)])
      guard isEnrolled || mayEnrol else { continue }
      methods.append([
        "id": .string(method.id), "name": .string(method.name), "issuer": .string(settings.issuer),
        "enrolled": .bool(isEnrolled),
      ])
    }
    return .data(["methods": .array(methods)])
  }
}
