package import HTTPServer
package import Injector
internal import JSONText
internal import Primitives
package import ServerLogging

/// The webhook's HTTP endpoints.
package struct WebhookHandler: HTTPHandler {
  private let injector: Injector
  private let metrics: InjectorMetrics
  private let metricsPath: String
  private let log: Logger
  private let isReady: @Sendable () -> Bool
  private let supportsNativeSidecars: @Sendable () -> Bool

  /// - Parameter metricsPath: empty for no metrics.
  package init(
    _ injector: Injector, metrics: InjectorMetrics = InjectorMetrics(), metricsPath: String, log: Logger,
    isReady: @escaping @Sendable () -> Bool, supportsNativeSidecars: @escaping @Sendable () -> Bool
  ) {
    self.injector = injector
    self.metrics = metrics
    self.metricsPath = metricsPath
    self.log = log
    self.isReady = isReady
    self.supportsNativeSidecars = supportsNativeSidecars
  }

  package func handle(_ request: HTTPRequest) -> HTTPResponse {
    switch request.path {
    case FixedNames.podPath:
      return respond(to: request) {
        injector.reviewPod($0, supportsNativeSidecars: supportsNativeSidecars())
      }
    case FixedNames.workloadPath: return respond(to: request) { injector.reviewWorkload($0) }
    case FixedNames.readinessPath: return HTTPResponse(status: isReady() ? 204 : 503)
    case FixedNames.livenessPath: return HTTPResponse(status: 204)
    case metricsPath where !metricsPath.isEmpty:
      return Self.text(200, metrics.text, type: "text/plain; version=0.0.4; charset=utf-8")
    default: return Self.text(404, "not found\n")
    }
  }

  package func failure(_ failure: HTTPFailure, listener: Int) -> HTTPResponse { HTTPResponse(status: failure.status) }

  private func respond(to request: HTTPRequest, _ decide: (AdmissionReview) -> ReviewResult) -> HTTPResponse {
    guard request.method == "POST" else { return Self.text(405, "send a review with POST\n") }
    let type = (request.headers["content-type"] ?? "").split(separator: ";").first?.trimmingWhitespace().lowercased()
    guard type == "application/json" else { return Self.text(400, "the content type is not application/json\n") }
    let review: AdmissionReview
    do throws(AdmissionReview.Malformed) { review = try AdmissionReview(request.body) } catch {
      return Self.text(400, "\(error)\n")
    }
    let result = metrics.measure { decide(review) }
    switch result.outcome {
    case .unchanged: break
    case .injected(let type): log.debug("injected an agent", [("namespace", result.namespace), ("type", type)])
    case .refused(let reason): log.warn("refused a pod", [("namespace", result.namespace), ("reason", reason)])
    }
    return HTTPResponse(
      status: 200, headers: [("Content-Type", "application/json")], body: .bytes(result.response.bytes))
  }

  private static func text(_ status: Int, _ text: String, type: String = "text/plain; charset=utf-8") -> HTTPResponse {
    HTTPResponse(status: status, headers: [("Content-Type", type)], body: .bytes(Array(text.utf8)))
  }
}
