package import EngineAPI
internal import Kernel
internal import Primitives

/// The engine for the server's own API below `sys/`. Each folder contains the routes of one topic.
package struct SystemEngine: Engine {
  package static let names: NameForm = .exact

  package static let type = EngineType(
    name: "system", mountClass: .secret, version: "v1.0.0+builtin", isSingleton: true, hasExpiries: true,
    make: { _ in MountedEngine(SystemEngine()) })

  /// The engine searches the routes in this order. The health checks of load balancers come first, because they are the
  /// most frequent requests.
  package static let routes: [Route<SystemEngine>] = [
    healthRoutes,
    sealRoutes,
    initializationRoutes,
    keyRoutes,
    rootGenerationRoutes,
    rekeyRoutes,
    recoveryKeyRoutes,
    unsealKeyRoutes,
    verificationRoutes,
    migrationRoutes,
    clusterRoutes,
    clockRoutes,
    raftRoutes,
    snapshotScheduleRoutes,
    mountRoutes,
    authMountRoutes,
    remountRoutes,
    leaseRoutes,
    leaseInventoryRoutes,
    policyRoutes,
    passwordPolicyRoutes,
    explanationRoutes,
    policyReviewRoutes,
    holderRoutes,
    manifestCheckRoutes,
    capabilityRoutes,
    lockedUserRoutes,
    auditRoutes,
    hashedAccessorRoutes,
    auditEntryRoutes,
    emergencyAccessRoutes,
    diagnosticRoutes,
    wrappingRoutes,
    shareRoutes,
    mfaRoutes,
    toolRoutes,
    userInterfaceRoutes,
    nameSearchRoutes,
    secretSummaryRoutes,
    specificationRoutes,
    configurationRoutes,
    monitoringRoutes,
    eventRoutes,
    hostRoutes,
    profileRoutes,
    catalogRoutes,
    rawStorageRoutes,
    quotaRoutes,
    counterRoutes,
    inspectionRoutes,
    emptyEndpointRoutes,
    enterpriseRoutes,
  ].flatMap { $0 }
}
