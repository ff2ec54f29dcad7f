internal import Primitives
internal import SealAPI
internal import SecretMemory
internal import ServerProblems

/// The result of the last check of the wrapped root key, for operators.
struct WrappingReport: Sendable {
  /// Everybody can read their causes in the status. The error of a seal may name files, so it is only in the log.
  var warnings: [ServerProblem] = []
  /// When to retry after an error; nil if there was none.
  var retry: Timestamp?
  /// The time of this report.
  var checked: Timestamp?
  /// When people last verified seals and keys.
  var verified: Timestamp?
  /// Counts the checks in the order in which they began.
  var number: Int = 0
  /// Every seal has failed, and there are no unseal keys.
  var hasNoWorkingKey: Bool = false

  mutating func warn(_ subject: String, kind: ProblemKind = .keys, _ text: String) {
    warnings.append(ServerProblem(kind, text, of: subject))
  }

  /// Operators rely on each seal in case another one is lost, so they must learn about a broken seal early.
  mutating func addFailures(of checks: [SealCheck], _ configuration: SealConfiguration, _ seals: ConfiguredSeals) {
    let failures = checks.count(where: { $0.failure != nil })
    hasNoWorkingKey = failures > 0 && failures == configuration.seals.count && configuration.keySets.isEmpty
    let advice =
      if checks.contains(where: { $0.failure == nil }) {
        "another seal still can. Bring this one back, or let `operator rekey` wrap the root key with its present key"
      } else if configuration.keySets.isEmpty {
        "do not restart it before the seal works again, or `operator unseal-keys add` has created another way to unseal"
      } else {
        "do not restart it before the seal works again, or the holders of its unseal keys are ready to enter them"
      }
    for check in checks {
      guard let failure = check.failure else { continue }
      let name = check.named.name
      let state = if case .unavailable = failure { "cannot be reached to open" } else { "cannot open" }
      warn(
        seals.automatic.count > 1 ? name : "", kind: .sealFailing,
        "the seal \"\(name)\" \(state) this node, the server's log says why: \(advice)")
    }
  }

  /// What is wrong with the keys of the seals that work.
  mutating func addKeys(of checks: [SealCheck], rootKey: SecretBytes) {
    for (at, check) in checks.enumerated() where check.failure == nil {
      let name = check.named.name
      let keep = "keep the key \"\(check.wrapped.key.keyID)\""
      if check.isOverridden {
        warn(
          "overridden/" + name,
          "the seal \"\(name)\" opens this node with the values of environment variables, not with those of its "
            + "stanza: keep the variables, and run `operator rekey`")
      }
      switch check.version {
      case .current: break
      case .old(let reason, _):
        warn("not-rewrapped/" + name, "the seal \"\(name)\" still needs its old key, because \(reason): \(keep)")
      case .unknown:
        warn(
          "not-rewrapped/" + name,
          "the seal \"\(name)\" opens this node, but cannot use its current key, the server's log says why: \(keep)")
      }
      if let twin = checks[..<at].first(where: { check.hasSameKey(as: $0, rootKey: rootKey) }) {
        warn(
          "same-key/" + name,
          "the seals \"\(twin.named.name)\" and \"\(name)\" use the same key, so they are lost together: give each "
            + "stanza its own key, and run `operator rekey`")
      }
    }
  }

  /// The remaining tasks for the operator.
  mutating func addAdvice(about configuration: SealConfiguration, _ seals: ConfiguredSeals, checks: [SealCheck]) {
    for wrapped in configuration.seals where seals.owner(of: wrapped)?.isDisabled != false {
      warn(
        "unused-seal/" + wrapped.name,
        "the seal \"\(wrapped.name)\", which is not in use, can still open this node: `operator rekey` ends that")
    }
    for check in checks {
      guard case .current = check.version, let previous = check.sealInUse.previousKeyID else { continue }
      warn(
        "previous-key/" + check.named.name,
        "the seal \"\(check.named.name)\" no longer needs the key \"\(previous)\": remove it from the configuration")
    }
    for named in seals.automatic where !checks.contains(where: { $0.named.name == named.name }) {
      warn("new-seal/" + named.name, "the seal \"\(named.name)\" cannot open this node yet: `operator rekey` adds it")
    }
  }
}
