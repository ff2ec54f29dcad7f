internal import CommandFramework
internal import Primitives

/// The flags of `config apply -watch`.
enum WatchFlags {
  static let watch = Flag<Bool>("watch", "Keep running, and apply the files whenever they or the server change.")
  static let configMap = Flag<String>(
    "configmap", "With -watch: take the files from this ConfigMap, as NAME or NAMESPACE/NAME. It is their -owner, too.")
  static let interval = Flag<TimeSpan>(
    "interval", default: .minutes(1),
    """
    With -watch: how often to look whether the server has changed. All objects are compared after a write that \
    the files could disagree with, and otherwise twice a day. Without access to sys/config/watchers/*, they are \
    compared each time.
    """)
  static let metricsAddress = Flag<String>(
    "metrics-address", "With -watch: address for /metrics, /healthz and /readyz, such as :8080.")
  static let logFormat = Flag<String>("log-format", default: "standard", "With -watch: standard or json.")
  static let kubeconfig = Flag<String>("kubeconfig", "With -watch: the kubeconfig file. In a pod, none is necessary.")
  static let context = Flag<String>("context", "With -watch: the context in the kubeconfig file.")

  static var all: [any AnyFlag] { [watch, configMap, interval, metricsAddress, logFormat, kubeconfig, context] }

  /// - Throws: for flags that would have no effect.
  static func isWatching(_ call: Invocation) throws(CommandFailure) -> Bool {
    if call[watch] { return true }
    let given = [configMap, metricsAddress, logFormat, kubeconfig, context].first(where: call.isSet)?.name
    if let name = given ?? call.given(interval).map({ _ in interval.name }) { throw .local("-\(name) needs -watch") }
    return false
  }
}
