package import HTTPClientAPI
internal import JSONText
internal import Primitives

/// A response that refuses a request, with its errors.
package struct ResponseError: Error, Sendable, Equatable, CustomStringConvertible {
  package let method: String
  package let url: String
  package let status: Int
  package let namespace: String
  /// The members of `errors`; or the body as it was, where it has no such member.
  package let errors: [String]
  package let isRaw: Bool
  let body: ResponseBody
  /// The server's explanation, unless the errors contain it.
  var reason: String?
  /// The ID by which `policy explain` finds a denied request.
  package let requestID: String?
  /// The path of the request below `/v1`. Empty if it is unknown.
  package internal(set) var path: String = ""
  /// Whether the request is known to have had no token.
  package internal(set) var isAnonymous: Bool = false

  package init(_ response: OutboundResponse, method: String, url: String, namespace: String) {
    self.method = method
    self.url = url
    self.namespace = namespace
    status = response.status
    requestID = response[header: "x-vault-request-id"]
    body = ResponseBody(response.body)
    if case .errors(let texts) = body {
      errors = texts
      isRaw = false
      reason = (try? JSONParser.parse(response.body))?["reason"]?.stringValue.flatMap { reason in
        texts.contains { $0.contains(reason) } ? nil : reason
      }
    } else if let secret = body.secret, secret.warnings?.isEmpty == false || secret.data?.isEmpty == false {
      errors = []
      isRaw = false
    } else {
      errors = [String(decoding: response.body.prefix(64 << 10), as: UTF8.self)]
      isRaw = true
    }
  }

  fileprivate var explainedErrors: [String] { errors + (reason.map { [$0] } ?? []) }

  /// What the server says in place of errors, such as which path would have been the right one.
  package var envelope: Secret? { isRaw ? nil : body.secret }

  package var description: String {
    var text = "Error making API request.\n\n"
    if !namespace.isEmpty { text += "Namespace: \(namespace)\n" }
    text += "URL: \(method) \(url)\nCode: \(status). \(isRaw ? "Raw Message" : "Errors"):\n\n"
    return text + (isRaw ? errors : errors.map { "* \($0)" }).joined(separator: "\n")
      + (reason.map { "\n\nReason: " + $0 } ?? "")
  }
}

/// Why a call of the API brought nothing.
package enum APIError: Error, Sendable, CustomStringConvertible {
  case refused(ResponseError)
  /// No response came.
  case unreachable(method: String, url: String, HTTPClientError)
  /// A response that makes no sense.
  case malformed(String)
  /// Nothing was sent; the request was asked for in words.
  case shown(String)
  /// Nothing was performed yet.
  case needsApproval(PendingApproval)

  package var description: String {
    switch self {
    case .refused(let response): response.description
    case .unreachable(let method, let url, let error):
      "\(method.prefix(1))\(method.dropFirst().lowercased()) \"\(url)\": \(error)"
    case .malformed(let reason): reason
    case .shown(let text): text
    case .needsApproval(let pending): pending.description
    }
  }

  /// In one line, and without the page of a proxy.
  package var summary: String {
    guard case .refused(let response) = self else { return description }
    return "status \(response.status)" + (response.isRaw ? "" : ": " + response.explainedErrors.joined(separator: "; "))
  }

  /// Whether this is a refusal in the form of the API. The error page of a proxy says nothing about a path.
  package var isFromServer: Bool { if case .refused(let response) = self { !response.isRaw } else { false } }

  /// The status of a refusal.
  package var status: Int? { if case .refused(let response) = self { response.status } else { nil } }
}
