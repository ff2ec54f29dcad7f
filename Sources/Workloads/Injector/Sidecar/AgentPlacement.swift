internal import Primitives

/// Which containers of the pod run the agent.
struct AgentPlacement: Equatable {
  enum Sidecar: Equatable {
    case none
    /// An ordinary container. A Job with one never ends.
    case container
    /// An init container that keeps running (`restartPolicy: Always`). If it `writesFirst`, the following containers
    /// start when all files are there.
    case native(writesFirst: Bool)
  }

  /// Whether an init container writes the files before the application starts.
  let hasInitContainer: Bool
  let sidecar: Sidecar
  /// Whether the agent starts before the pod's own init containers.
  let isFirst: Bool

  /// - Parameter hasOwnConfiguration: the user's configuration for the sidecar does not say which files it writes, so
  ///   it cannot replace the init container.
  init(
    _ annotations: Annotations, usesNativeSidecars: Bool, supportsNativeSidecars: Bool, hasOwnConfiguration: Bool
  ) throws(InjectionError) {
    let populatesFirst = try annotations.flag("agent-pre-populate", default: true)
    let onlyInitContainer = try annotations.flag("agent-pre-populate-only", default: false)
    let isNative = try annotations.flag("agent-native-sidecar", default: usesNativeSidecars) && supportsNativeSidecars
    isFirst = try annotations.flag("agent-init-first", default: false)
    let writesFirst = populatesFirst && !hasOwnConfiguration
    sidecar = onlyInitContainer ? .none : isNative ? .native(writesFirst: writesFirst) : .container
    hasInitContainer = populatesFirst && sidecar != .native(writesFirst: true)
  }

  /// The label `injection_type` of the metrics.
  var name: String {
    switch (hasInitContainer, sidecar) {
    case (_, .native): "native_sidecar"
    case (true, .container): "init_and_sidecar"
    case (true, .none): "init_only"
    case (false, .container): "sidecar_only"
    case (false, .none): "none"
    }
  }
}
