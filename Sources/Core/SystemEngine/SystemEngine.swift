package import EngineAPI
internal import Kernel
internal import Primitives

/// The engine for the server's own API below `sys/`. Each folder contains the routes of one topic.
package struct SystemEngine: Engine {
  package static let names: NameForm = .exact

  package static let type = EngineType(
    name: "system", mountClass: .secret, version: "v1.0.0+builtin", isSingleton: true, hasExpiries: true,
    engine: SystemEngine.self, make: { _ in MountedEngine(SystemEngine()) })

  /// The engine searches the routes in this order. The health checks of load balancers come first, because they are the
  /// most frequent requests. Routes without the trait `everyNamespace` are only for the root.
  package static let routes: [Route<SystemEngine>] = [
    healthRoutes,
    sealRoutes,
    initializationRoutes,
    keyRoutes,
    withOpenBaoNames(rootGenerationRoutes),
    withOpenBaoNames(rekeyRoutes),
    recoveryKeyRoutes,
    unsealKeyRoutes,
    verificationRoutes,
    dataStateRoutes,
    restoreRoutes,
    migrationRoutes,
    clusterRoutes,
    clockRoutes,
    raftRoutes,
    snapshotScheduleRoutes,
    mountRoutes.map(\.inEveryNamespace),
    authMountRoutes.map(\.inEveryNamespace),
    remountRoutes.map(\.inEveryNamespace),
    leaseRoutes,
    leaseInventoryRoutes,
    tokenDependentRoutes,
    policyRoutes.map(\.inEveryNamespace),
    passwordPolicyRoutes.map(\.inEveryNamespace),
    explanationRoutes.map(\.inEveryNamespace),
    policyReviewRoutes.map(\.inEveryNamespace),
    holderRoutes.map(\.inEveryNamespace),
    manifestCheckRoutes.map(\.inEveryNamespace),
    capabilityRoutes.map(\.inEveryNamespace),
    lockedUserRoutes.map(\.inEveryNamespace),
    namespaceRoutes,
    auditRoutes,
    hashedAccessorRoutes,
    auditEntryRoutes,
    emergencyAccessRoutes,
    diagnosticRoutes,
    problemRoutes,
    acceptanceRoutes,
    ownerRoutes.map(\.inEveryNamespace),
    [MissingValuesRoute.route],
    wrappingRoutes,
    shareRoutes,
    [ValueSearchRoute.route],
    [UnusedReport.route.inEveryNamespace],
    controlGroupRoutes,
    accessRoutes,
    mfaRoutes.map(\.inEveryNamespace),
    toolRoutes.map(\.inEveryNamespace),
    userInterfaceRoutes.map(\.inEveryNamespace),
    nameSearchRoutes.map(\.inEveryNamespace),
    secretSummaryRoutes.map(\.inEveryNamespace),
    specificationRoutes.map(\.inEveryNamespace),
    configurationRoutes,
    groupPolicyRoutes,
    monitoringRoutes,
    eventRoutes.map(\.inEveryNamespace),
    hostRoutes,
    profileRoutes,
    catalogRoutes,
    reloadRoutes,
    rawStorageRoutes,
    quotaRoutes,
    counterRoutes,
    inspectionRoutes,
    emptyEndpointRoutes,
    enterpriseRoutes,
  ].flatMap { $0 }
}
