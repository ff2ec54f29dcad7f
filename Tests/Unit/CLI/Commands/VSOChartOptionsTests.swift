import CommandFramework
import KubernetesCommands
import Primitives
import Testing

@Suite struct VSOChartOptionsTests {
  private final class Parse: Command {
    let words = ["parse"]
    let synopsis = "Keep the options"
    let sharedFlags: SharedFlags = []
    let result = Locked<VSOChartOptions?>(nil)
    var flags: [any AnyFlag] { VSOChartOptions.flags }

    func run(_ call: Invocation) throws(CommandFailure) {
      let options = try VSOChartOptions(call)
      result.withLock { $0 = options }
    }
  }

  private let fixture = CommandFixture()

  init() { fixture.variables = [:] }

  private func parse(_ words: String...) -> VSOChartOptions? {
    let command = Parse()
    fixture.runAll(["parse"] + words, additional: [command])
    return command.result.withLock { $0 }
  }

  @Test func takesTheArgumentsOfTheDeployment() throws {
    let parsed = parse(
      "--health-probe-bind-address=:8081", "--metrics-bind-address=127.0.0.1:8080", "--leader-elect",
      "--global-vault-auth-options=allow-default-globals", "--backoff-initial-interval=5s",
      "--backoff-max-interval=60s", "--backoff-max-elapsed-time=0s", "--backoff-multiplier=1.50",
      "--backoff-randomization-factor=0.50", "--zap-log-level=info", "--zap-time-encoding=rfc3339",
      "--zap-stacktrace-level=panic", "--client-cache-size=100", "--client-cache-num-locks=10",
      "--max-concurrent-reconciles=5", "--kube-client-qps=20", "--kube-client-burst=30", "--address=https://a",
      "--address=https://b")
    let options = try #require(parsed)
    #expect(options.job == .serve)
    #expect(options.probeAddress == ":8081")
    #expect(options.metricsAddress == "127.0.0.1:8080")
    #expect(options.addresses == ["https://a", "https://b"])
    #expect(options.logsJSON && !options.excludesRaw && !options.keepsTokens)
    #expect(options.warnings.isEmpty)
  }

  @Test func takesTheArgumentsOfTheHooks() {
    #expect(parse("--uninstall", "--pre-delete-hook-timeout-seconds=120")?.job == .uninstall)
    #expect(parse("-upgrade-crds")?.job == .upgradeDefinitions)
    #expect(parse("-upgrade-crds", "--uninstall") == nil)
  }

  @Test func noServerIsAdmittedByDefault() throws {
    let options = try #require(parse())
    #expect(options.addresses.isEmpty)
    #expect(options.warnings.first?.hasSuffix("controller.manager.extraArgs") == true)
  }

  @Test func tokensAreNeverStoredWithoutTheEncryptionThatWasAskedFor() {
    #expect(parse("--client-cache-persistence-model=direct-unencrypted")?.keepsTokens == true)
    let encrypted = parse("--client-cache-persistence-model=direct-encrypted", "--address=https://a")
    #expect(encrypted?.keepsTokens == false)
    #expect(encrypted?.warnings.count == 1)
  }

  @Test func takesVariablesAndSwitchesOffAddresses() {
    fixture.variables = ["VSO_GLOBAL_TRANSFORMATION_OPTIONS": "exclude-raw"]
    let options = parse("--metrics-bind-address=0")
    #expect(options?.excludesRaw == true)
    #expect(options?.metricsAddress == "")
  }

  @Test(arguments: [("error", "error"), ("panic", "error"), ("debug", "debug"), ("5", "debug"), ("6", "trace")])
  func translatesLogLevels(given: String, level: String) {
    #expect(parse("--zap-log-level=" + given)?.logLevel == level)
  }

  @Test(arguments: [
    ("--global-vault-auth-options=", "takes allow-default-globals, not"),
    ("--global-transformation-options=other", "takes exclude-raw, not"),
    ("--client-cache-persistence-model=disk", "takes none or"), ("--zap-log-level=0", "Unknown log level"),
    ("--other", "not defined"),
  ])
  func refusesWhatItCannotDo(word: String, message: String) {
    #expect(parse(word) == nil)
    #expect(fixture.errors.contains(message))
  }
}
