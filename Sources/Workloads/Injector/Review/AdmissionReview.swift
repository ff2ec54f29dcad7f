package import JSONText
internal import Primitives

/// A question of the API server (`admission.k8s.io`): may this object be created, and with which changes?
package struct AdmissionReview: Sendable {
  /// The body contains no review.
  package struct Malformed: Error, Sendable, Equatable, CustomStringConvertible {
    package let description: String
  }

  /// Objects of Kubernetes have at most 3 MiB.
  static let limits = JSONLimits(
    depth: 100, stringBytes: 4 << 20, objectEntries: 20_000, arrayElements: 20_000, tokens: 500_000)

  private let apiVersion: String
  private let uid: String
  let namespace: String
  /// Null when an object is deleted.
  let object: JSONValue

  package init(_ body: [UInt8]) throws(Malformed) {
    let json: JSONValue
    do throws(JSONError) { json = try JSONParser.parse(body, limits: Self.limits) } catch {
      throw Malformed(description: "the body is not valid JSON: \(error)")
    }
    guard let request = json["request"]?.objectValue else { throw Malformed(description: "the review has no request") }
    // Old clusters use v1beta1, and expect it in the response.
    apiVersion = json["apiVersion"]?.stringValue ?? "admission.k8s.io/v1"
    uid = request["uid"]?.stringValue ?? ""
    namespace = request["namespace"]?.stringValue ?? ""
    object = request["object"] ?? .null
  }

  func response(_ members: JSONObject) -> JSONText {
    var response: JSONObject = ["uid": .string(uid)]
    for member in members.members { response[member.name] = member.value }
    let review: JSONObject = [
      "kind": "AdmissionReview", "apiVersion": .string(apiVersion), "response": .object(response),
    ]
    return JSONText(review)
  }
}

/// The response to a review, and what it means for metrics and the log.
package struct ReviewResult: Sendable {
  package enum Outcome: Sendable, Equatable {
    case unchanged
    /// - Parameter type: which containers the pod got, as in the label `injection_type` of the metrics.
    case injected(type: String)
    case refused(String)
  }

  package let response: JSONText
  package let outcome: Outcome
  package let namespace: String
}
