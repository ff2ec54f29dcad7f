internal import CommandFramework
internal import ConfigurationAsCode
internal import Primitives

extension ConfigurationRights {
  /// What is deleted is no longer in the files, so these rules cover all policies and login roles.
  func require(for owner: Ownership, _ policy: inout RequiredPolicy) {
    policy.allow(.read, path: owner.path)
    if makesChanges { policy.allow(.update, path: owner.path) }
    guard owner.isExplicit else { return }
    policy.allow(.read, path: "auth/token/lookup-self")
    policy.allow(.list, .sudo, path: "sys/emergency-access")
    policy.allow(.read, .sudo, path: "sys/emergency-access/*")
    for part in declared.tree {
      var own = RequiredPolicy()
      own.allow(.read, path: "sys/auth")
      own.allow(.read, .sudo, path: "sys/policies/holders/*")
      for kind in ObjectKinds.all where kind.endsWithDeclaration {
        // The rule for a declared mount hides the one for all.
        for mount in ["+"] + part.objects.filter({ $0.kind.name == kind.name }).map(\.mount).withoutDuplicates() {
          own.allow(.read, path: kind.path(mount: mount, name: "*"))
          if makesChanges { own.allow(.delete, path: kind.path(mount: mount, name: "*")) }
        }
      }
      policy.include(own, in: part.namespace)
    }
  }
}
