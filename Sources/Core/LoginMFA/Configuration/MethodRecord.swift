package import EngineAPI
package import JSONText
internal import Primitives
internal import StorageAPI

/// A method is stored and shown as the record of its settings, together with its id, name and type.
extension MFAMethod {
  /// The stored record, including secrets.
  var encoded: [UInt8] { JSONText(identifying(settings.record.storedFields)).bytes }

  /// The method in responses, without secrets.
  package var responseFields: JSONObject { identifying(settings.record.responseFields) }

  private func identifying(_ fields: JSONObject) -> JSONObject {
    let own: JSONObject = ["id": .string(id), "name": .string(name), "type": .string(kind.rawValue)]
    return JSONObject(members: own.members + fields.members)
  }

  init(encoded: [UInt8]) throws {
    guard let record = try? JSONParser.parse(encoded, limits: .unlimited).objectValue,
      let id = record["id"]?.stringValue, let kind = record["type"]?.stringValue.flatMap(Kind.init(rawValue:))
    else { throw StoreError.damaged("an MFA method cannot be read; restore a snapshot") }
    let settings: Settings =
      switch kind {
      case .totp: .totp(try TOTPSettings(storedFields: record))
      case .duo: .duo(try DuoSettings(storedFields: record))
      case .okta: .okta(try OktaSettings(storedFields: record))
      case .pingid: .pingID(try PingIDSettings(storedFields: record))
      }
    self.init(id: id, name: record["name"]?.stringValue ?? "", settings: settings)
  }
}

extension MFAMethod.Kind {
  package var fields: [FieldDescription] {
    switch self {
    case .totp: TOTPSettings.fields
    case .duo: DuoSettings.fields
    case .okta: OktaSettings.fields
    case .pingid: PingIDSettings.fields
    }
  }

  /// The settings in a request. Fields that are not sent get their default again, so the same request always gives the
  /// same settings. Only the username format is kept.
  package func settings(in call: Call, replacing existing: MFAMethod.Settings?) throws -> MFAMethod.Settings {
    func service<Service: ServiceSettings>() throws -> Service {
      var service = Service()
      service.usernameFormat = (existing?.record as? Service)?.usernameFormat ?? ""
      try service.update(from: call)
      return service
    }
    return switch self {
    case .totp: .totp(try TOTPSettings(from: call))
    case .duo: .duo(try service())
    case .okta: .okta(try service())
    case .pingid: .pingID(try service())
    }
  }
}

extension MFAMethod.Settings {
  fileprivate var record: any Record {
    switch self {
    case .totp(let totp): totp
    case .duo(let duo): duo
    case .okta(let okta): okta
    case .pingID(let ping): ping
    }
  }
}
