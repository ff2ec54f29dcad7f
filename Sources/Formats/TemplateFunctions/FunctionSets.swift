package import GoTemplate
package import Primitives

extension FunctionTable {
  /// The functions of templates in resources of the Vault Secrets Operator: Sprig without all that reads the
  /// environment, the clock or the network, and without keys and certificates.
  package static func vaultSecretsOperator(clock: WallClock = .system, random: RandomSource = .system)
    -> FunctionTable
  {
    Sprig.table(clock: clock, random: random).without(Sprig.nonHermetic).without([
      "decryptAES", "derivePassword", "encryptAES", "genCA", "genCAWithKey", "genPrivateKey", "genSelfSignedCert",
      "genSelfSignedCertWithKey", "genSignedCert", "genSignedCertWithKey", "hello", "mustDateModify",
      "must_date_modify", "toDate", "unixEpoch",
    ])
  }

  /// The functions of templates in resources of the External Secrets Operator: Sprig, and functions for certificates,
  /// keys and YAML.
  package static func externalSecretsOperator(
    clock: WallClock = .system, random: RandomSource = .system
  ) -> FunctionTable { Sprig.table(clock: clock, random: random).adding(ExternalSecretsFunctions.table()) }

  /// The functions of consul-template that need no server, files, environment or processes, and Sprig's as
  /// `sprig_NAME`. The agent adds the others.
  package static func consulTemplate(clock: WallClock = .system, random: RandomSource = .system) -> FunctionTable {
    let sprig = Sprig.table(clock: clock, random: random).without(Sprig.nonHermetic)
    return ConsulTemplate.table(clock: clock).adding(sprig.prefixed("sprig_"))
  }
}
