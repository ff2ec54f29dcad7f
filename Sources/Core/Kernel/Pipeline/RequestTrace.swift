internal import EngineAPI
internal import Primitives
internal import Tracing

extension Exchange {
  func trace(_ response: WireResponse, _ tracer: Tracer) {
    tracer.record(
      traceparent: request.headers.values("traceparent").first,
      RequestSpan(
        method: Self.method(request.operation), route: routeTemplate, status: response.status,
        mountType: mountSnapshot?.entry.type ?? "", mountAccessor: mountSnapshot?.entry.accessor ?? "",
        requestID: request.id, start: request.received,
        duration: TimeSpan(nanoseconds: Int64(clamping: WallClock.monotonicNanoseconds() &- started))))
  }

  /// The path with placeholders instead of names. Empty if no route matches.
  private var routeTemplate: String {
    guard let route, let mount else { return "" }
    let mountPath =
      mount.type.isSingleton ? mountPoint : mount.entry.mountClass == .auth ? "auth/{mount}/" : "{mount}/"
    let segments = route.pattern.segments.map { segment in
      switch segment {
      case .literal(let text): text
      case .name(let name), .any(let name), .rest(let name, _): "{\(name)}"
      }
    }
    return "/v1/" + mountPath + segments.joined(separator: "/")
  }

  private static func method(_ operation: Operation) -> String {
    switch operation {
    case .read, .help: "GET"
    case .list: "LIST"
    case .scan: "SCAN"
    case .create, .update: "PUT"
    case .patch: "PATCH"
    case .delete: "DELETE"
    case .header: "HEAD"
    case .options: "OPTIONS"
    }
  }
}
