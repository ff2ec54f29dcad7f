internal import Client
internal import CommandFramework
internal import Commands
internal import ConfigurationAsCode
internal import HTTPClientAPI
internal import JSONText
internal import KVRotation
internal import Primitives
internal import Rotations

/// Performs the steps of a declared rotation by sending its HTTPS requests to the vendor.
struct HTTPVendor: Vendor {
  private struct VendorResponse {
    let result: ChangeResult
    var body: [UInt8] = []
    /// Whether the vendor has rejected the credential of the request.
    var isDenial: Bool = false
    var isForbidden: Bool = false
  }

  /// The pauses between repeated checks of a key, because vendors need a moment to propagate a new or revoked one.
  private static let pausesOfCheck: [TimeSpan] = [.seconds(1), .seconds(2), .seconds(4)]
  private static let generatedLength: Int = 48

  private let rotation: DeclaredRotation
  private let call: Invocation
  private let client: APIClient
  private let runID: String
  let traits: VendorTraits

  /// - Parameter client: from `DeclaredRotation.client`.
  init(_ rotation: DeclaredRotation, _ call: Invocation, _ client: APIClient, runID: String) {
    self.rotation = rotation
    self.call = call
    self.client = client
    self.runID = runID
    let revokes = rotation.steps[.revoke] != nil
    var traits = VendorTraits(
      kind: rotation.generated.isEmpty ? .key(canRevoke: revokes) : .password,
      check: rotation.steps[.check]?.sendsValueAsPassword == true ? .login : .request, revokes: revokes,
      fields: rotation.fields)
    traits.checkedFields = rotation.steps[.check]?.names(in: .value) ?? []
    traits.revokedFields = rotation.steps[.revoke]?.names(in: .value) ?? []
    traits.interval = TimeSpan(api: rotation.interval)
    traits.forcingCommand = "coffer config rotate -force \(rotation.title)"
    self.traits = traits
  }

  private var fields: [String] { rotation.fields }

  func prepare(secret: JSONObject) throws(RotationError) {
    let hasValue = fields.contains { secret[$0] != nil }
    let needed =
      rotation.steps.values.flatMap { $0.names(in: .secret) }
      + (hasValue ? rotation.steps[.revoke]?.names(in: .value) ?? [] : [])
    if let name = needed.sorted().first(where: { Self.text(secret[$0]) == nil }) {
      throw .failed("Nothing was changed: the steps need the field \"\(name)\" of \(rotation.secret)")
    }
    do throws(ConfigurationFileError) { for each in rotation.inputs { _ = try input(each.name) } } catch {
      throw .failed("Nothing was changed: \(error)")
    }
  }

  func makeValue(secret: JSONObject) -> NewValue {
    guard rotation.generated.isEmpty else { return .made(randomValue()) }
    let response = send(.create, [:], secret)
    guard response.result == .accepted else { return .failed(response.result) }
    do throws(ConfigurationFileError) { return .made(try taken(.create, from: response)) } catch {
      return .unreadable(
        reason: error.description, response: String(decoding: response.body.prefix(4096), as: UTF8.self))
    }
  }

  func apply(_ data: JSONObject, secret: JSONObject) -> ChangeResult { send(.apply, data, secret).result }

  func check(_ data: JSONObject, secret: JSONObject, as subject: CheckSubject) -> Verification {
    var verification = verify(data, secret)
    for pause in Self.pausesOfCheck {
      let isSurprising = subject == .new && verification != .works || subject == .old && verification == .works
      guard isSurprising else { break }
      call.environment.sleep(pause)
      verification = verify(data, secret)
    }
    return verification
  }

  func revoke(_ data: JSONObject, secret: JSONObject) -> ChangeResult {
    guard rotation.steps[.revoke]?.names(in: .value).contains(where: { data[$0] != secret[$0] }) == true else {
      return .refused("the request would also name the key that is in use")
    }
    return send(.revoke, data, secret).result
  }

  private func verify(_ data: JSONObject, _ secret: JSONObject) -> Verification {
    let response = send(.check, data, secret)
    if response.result == .accepted { return .works }
    guard response.isDenial else { return .untried(response.result.reason) }
    // Status 403 can mean that a valid key lacks a permission. It does if the vendor answers a random key differently.
    guard response.isForbidden, traits.check == .request else { return .wrong(response.result.reason) }
    let other = send(.check, data.with(randomValue()), secret)
    if other.isForbidden || !other.isDenial { return .wrong(response.result.reason) }
    return .denied(response.result.reason + ", so the key may lack a permission")
  }

  private func randomValue() -> JSONObject {
    JSONObject(fields.map { ($0, .string(call.environment.random.base62(Self.generatedLength))) })
  }

  // MARK: Requests

  private func send(_ step: DeclaredRotation.Step, _ data: JSONObject, _ secret: JSONObject) -> VendorResponse {
    guard let template = rotation.steps[step] else {
      return VendorResponse(result: .unavailable("there is no \(step)"))
    }
    var request: OutboundRequest
    do throws(ConfigurationFileError) { request = try self.request(template, data, secret) } catch {
      return VendorResponse(result: .unavailable("\(step): \(error)"))
    }
    request.tls.authorities = rotation.authorities
    request.limits.connect = .seconds(5)
    request.limits.total = .seconds(20)
    request.limits.responseBytes = 1 << 20
    request.isIdempotent = step != .create
    request.closesConnection = true
    let response: OutboundResponse
    do throws(HTTPClientError) { response = try call.environment.http.send(request) } catch {
      // Only TLS and connection errors are shown in full. Others can quote the URL, which may contain a key.
      let text =
        "\(step): \(rotation.host): \([.tls, .unreachable].contains(error.kind) ? error.description : "\(error.kind)")"
      return VendorResponse(result: error.mayHaveArrived ? .unknown(text) : .unavailable(text))
    }
    let text = "\(step): \(rotation.host) answered with status \(response.status)"
    switch response.status {
    case 200..<300:
      let json = try? JSONParser.parse(response.body)
      guard let other = template.expected.members.first(where: { json?.pointed(by: $0.name) != $0.value }) else {
        return VendorResponse(result: .accepted, body: response.body)
      }
      return VendorResponse(
        result: .unknown("\(text), but not with the expected value at \(other.name)"), isDenial: true)
    case 404, 410: return VendorResponse(result: .notFound(text))
    case 408, 429, 503: return VendorResponse(result: .unavailable(text))
    case 303, 500...: return VendorResponse(result: .unknown(text))
    default:
      return VendorResponse(
        result: .refused(text), isDenial: [400, 401, 403].contains(response.status), isForbidden: response.status == 403
      )
    }
  }

  private func request(
    _ template: RequestTemplate, _ data: JSONObject, _ secret: JSONObject
  ) throws(ConfigurationFileError) -> OutboundRequest {
    let date = String(call.environment.clock.now().rfc3339.prefix(10))
    var sources: [TextPattern.Source: JSONObject] = [
      .value: data, .secret: secret,
      .run: ["id": .string(runID), "date": .string(date)],
    ]
    // Log in to the vendor for each request, because its token may expire during the grace period.
    if !template.names(in: .login).isEmpty { sources[.login] = try taken(.login, from: send(.login, [:], secret)) }
    return try template.request(to: rotation.host) { source, name throws(ConfigurationFileError) in
      if source == .input { return try input(name) }
      guard let text = Self.text(sources[source]?[name]) else {
        throw ConfigurationFileError("{{\(source).\(name)}} has no value")
      }
      return text
    }
  }

  private func taken(_ step: DeclaredRotation.Step, from response: VendorResponse) throws(ConfigurationFileError)
    -> JSONObject
  {
    guard response.result == .accepted else { throw ConfigurationFileError(response.result.reason) }
    let json = try? JSONParser.parse(response.body)
    var values: JSONObject = [:]
    for (name, pointer) in rotation.steps[step]?.taken ?? [] {
      guard let text = Self.text(json?.pointed(by: pointer)) else {
        throw ConfigurationFileError("\(step): the response has no value at \(pointer)")
      }
      values[name] = .string(text)
    }
    return values
  }

  /// Reads one of the further secrets (`inputs`) that a rotation's HTTP requests use. Only KV version 2 is allowed:
  /// other paths could reveal this command's token, or create credentials with its permissions.
  private func input(_ name: String) throws(ConfigurationFileError) -> String {
    guard let (_, path, key) = rotation.inputs.first(where: { $0.name == name }) else { return "" }
    do throws(CommandFailure) { _ = try KVPath(rotating: path, call, client) } catch {
      throw ConfigurationFileError(error.message)
    }
    return try SecretResolver(environment: call.environment, client: client).secret(.secret(path: path, key: key))
  }

  private static func text(_ value: JSONValue?) -> String? {
    (value?.stringValue ?? value?.int64Value.map { String($0) }).flatMap { $0.isEmpty ? nil : $0 }
  }
}
