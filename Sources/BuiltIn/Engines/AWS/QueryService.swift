internal import AWSClient
internal import AWSSignature
internal import HTTPClientAPI
internal import ManagedAccounts
internal import Primitives
internal import Rotations
internal import XMLText

/// Requests to IAM and STS, which take forms and respond with XML.
struct QueryService: Sendable {
  enum Kind: String, Sendable {
    case users = "iam"
    case tokens = "sts"

    fileprivate var version: String { self == .users ? "2010-05-08" : "2011-06-15" }
  }

  let kind: Kind
  private let service: AWSService
  /// They are asked in turn while the ones before are unavailable.
  private let fallbacks: [AWSService]

  init(_ kind: Kind, _ service: AWSService, fallbacks: [AWSService] = []) {
    self.kind = kind
    self.service = service
    self.fallbacks = fallbacks
  }

  typealias Parameters = [(name: String, value: String)]

  /// - Parameter accepted: the codes of errors that are none for the caller, such as `NoSuchEntity`.
  @discardableResult
  func call(
    _ action: String, _ parameters: Parameters, accepting accepted: String...
  ) throws(AccountError) -> XMLDocument {
    var current = service
    for next in fallbacks {
      do throws(AccountError) { return try call(current, action, parameters, accepted) } catch {
        guard error.isUnavailable else { throw error }
      }
      current = next
    }
    return try call(current, action, parameters, accepted)
  }

  /// Whether IAM knows the key that signs. It checks rights only after the signature, so the key needs none.
  func verifyKey() -> Verification {
    do throws(AccountError) {
      let response = try call(
        "GetUser", [], accepting: "AccessDenied", "ValidationError", "InvalidClientTokenId", "SignatureDoesNotMatch")
      // The key of a role gets `ValidationError`, because it belongs to no user.
      guard let code = response.text("Code"), code != "AccessDenied", code != "ValidationError" else { return .works }
      return .wrong("AWS refuses it: " + code)
    } catch { return .untried(error.message) }
  }

  /// The texts of an element in all pages of a list.
  func all(_ element: String, of action: String, _ parameters: Parameters) throws(AccountError) -> [String] {
    var found: [String] = []
    var marker: Parameters = []
    for _ in 0..<Self.maximumPages {
      let page = try call(action, parameters + marker)
      found += page.texts(element)
      guard page.text("IsTruncated") == "true" else { return found }
      guard let next = page.text("Marker") else { break }
      marker = [("Marker", next)]
    }
    throw AccountError("AWS did not return the whole list for \(action)", isUnavailable: true)
  }

  private static let maximumPages = 20

  private func call(
    _ service: AWSService, _ action: String, _ parameters: Parameters, _ accepted: [String]
  ) throws(AccountError) -> XMLDocument {
    let form = ([("Action", action), ("Version", kind.version)] + parameters)
      .map { "\($0.0)=\(PercentEncoding.encode($0.1))" }.joined(separator: "&")
    var request = OutboundRequest(
      "POST", service.endpoint + "/", headers: [("Content-Type", "application/x-www-form-urlencoded")],
      body: Array(form.utf8))
    request.limits.connect = .seconds(5)
    request.limits.total = .seconds(15)
    request.limits.responseBytes = 1 << 20
    // A second user would be refused, and nobody would know of a second access key.
    request.isIdempotent = !action.hasPrefix("Create")
    let response: OutboundResponse
    do throws(AWSError) { response = try service.send(request) } catch {
      throw AccountError(
        error.description, effect: error.kind == .unavailable ? .unknown : .none, isUnavailable: true)
    }
    let body = XMLDocument(response.body)
    if (200..<300).contains(response.status) { return body }
    let code = body.text("Code") ?? "status \(response.status)"
    if accepted.contains(code) { return body }
    // Without the right keys or rights, the engine can do nothing until an operator has changed something.
    let isUnavailable = response.status >= 500 || [401, 403, 429].contains(response.status) || code == "Throttling"
    throw AccountError(
      "AWS refused \(action): \(code): \(body.text("Message") ?? "")",
      effect: AccountError.Effect(ofFailure: response.status), isUnavailable: isUnavailable,
      isNameTaken: code == "EntityAlreadyExists")
  }

  /// The parameters of a list: `PolicyArns.member.1.arn` and so on.
  static func list(_ name: String, _ values: [String], member: String = "") -> Parameters {
    values.enumerated().map { ("\(name).member.\($0.offset + 1)\(member)", $0.element) }
  }

  static func tags(_ tags: StringMap<String>) -> Parameters {
    tags.sorted { $0.key < $1.key }.enumerated().flatMap { index, tag in
      [("Tags.member.\(index + 1).Key", tag.key), ("Tags.member.\(index + 1).Value", tag.value)]
    }
  }
}
