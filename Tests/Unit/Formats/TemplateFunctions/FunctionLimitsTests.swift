import Glibc
import GoTemplate
import Primitives
import SampleFixture
import Testing

@testable import TemplateFunctions

@Suite struct FunctionLimitsTests {
  @Test(arguments: [
    #"{{ repeat 9223372036854775807 "ab" }}"#, #"{{ repeat 100000000 "abcdefgh" }}"#, "{{ until 9223372036854775807 }}",
    // 24 times this number is 0 in 64 bits.
    "{{ until 2305843009213693952 }}", "{{ (now).AddDate -9223372036854775808 0 0 }}",
    "{{ untilStep 0 9223372036854775807 1 }}", "{{ untilStep -9223372036854775807 9223372036854775807 1 }}",
    "{{ seq 1000000000 }}", #"{{ indent 1000000000 "a" }}"#, #"{{ repeat 100000 "\n" | indent 100000 }}"#,
    "{{ randAlphaNum 1000000000 }}", "{{ randBytes 9223372036854775807 }}",
    #"{{ repeat 100000 "a" | replace "a" (repeat 100000 "b") }}"#, #"{{ join (repeat 100000 "a") (until 100000) }}"#,
    #"{{ regexReplaceAll "a" (repeat 100000 "a") (repeat 100000 "b") }}"#,
    #"{{ range 100 }}{{ regexMatch "a{1000}b{1000}" "" }}{{ end }}"#,
    #"{{ repeat 3000000 "a" | regexFind "(a?){100}(a*)*b" }}"#, "{{ range 1000 }}{{ bcrypt `a` }}{{ end }}",
    "{{ range 1000 }}{{ genPrivateKey `ecdsa` }}{{ end }}", "{{ $l := until 10000 }}{{ uniq $l }}",
    "{{ $x := list 1 }}{{ range 60 }}{{ $x = list $x $x }}{{ end }}{{ toJson $x }}",
    "{{ $x := list 1 }}{{ range 60 }}{{ $x = list $x $x }}{{ end }}{{ deepEqual (list $x) (list (deepCopy $x)) }}",
    "{{ $d := dict }}{{ $_ := set $d `a` $d }}{{ $d }}", "{{ $d := dict }}{{ merge $d (dict `a` (list $d)) }}",
  ])
  func largeResultsAreRefused(_ text: String) {
    var limits = TemplateLimits()
    limits.steps = 100_000
    limits.memoryBytes = 1 << 23
    #expect(throws: TemplateError.self) { try render(text, limits: limits) }
  }

  /// The result would have 100 GB.
  @Test func groupsInReplacementsCount() {
    let text = #"{{ regexReplaceAll "(a+)" (repeat 100000 "a") (repeat 1000000 "$1") }}"#
    #expect(throws: TemplateError.self) { try render(text) }
  }

  /// Each takes some milliseconds.
  @Test func archivesCount() {
    let text = #"{{ $ca := genCA "a" 1 }}{{ range 100000 }}{{ $_ := pemTruststoreToPKCS12 $ca.Cert }}{{ end }}"#
    #expect(throws: TemplateError.self) { try render(text) }
  }

  /// Random calls with random arguments must return or throw, and end.
  @Test func randomCallsNeverCrash() {
    let functions = FunctionTable.externalSecretsOperator(random: .seeded(9)).adding(.consulTemplate())
    let slow = ["genPrivateKey", "genCA", "genSelfSignedCert", "genSignedCert", "bcrypt", "htpasswd"]
    let names = functions.names.filter { name in !slow.contains { name.contains($0) } }
    let arguments = [
      "0", "1", "-1", "3", "9223372036854775807", "-9223372036854775807", "1.5", "-0.0", "1e300", #""""#,
      #""é\xff""#, #""a,b""#, #""1.2.3""#, #""[a-z]+(""#, #""{\"a\":[1]}""#, #""a: [1, b]\n""#, #""%v%d%""#, "nil",
      "true",
      "(list)", "(list 1 `a` nil)", "(dict)", "(dict `a` 1 `b` (dict `c` nil))", ".absent", ".text", "(until 3)",
    ]
    let random = RandomSource.seeded(21)
    var limits = TemplateLimits()
    limits.steps = 5000
    limits.memoryBytes = 1 << 20
    for _ in sampled(0..<3000) {
      var text = "{{ " + names[Int(random.below(UInt64(names.count)))]
      for _ in 0..<random.below(5) { text += " " + arguments[Int(random.below(UInt64(arguments.count)))] }
      _ = try? render(text + " | toString }}", ["text": .string("a\nb")], functions, limits: limits)
    }
  }

  /// A quadratic search would take minutes.
  @Test func searchesTakeLinearTime() throws {
    let texts = #"{{ $a := repeat 200000 "a" }}{{ $p := print (repeat 100000 "a") "b" }}"#
    let calls = #"{{ contains $p $a }} {{ replace $p "" $a | len }} {{ splitList $p $a | len }} "#
    let others = #"{{ trimAll (print (repeat 100000 "b") "a") $a | len }} {{ printf (repeat 100000 "%[x") | empty }}"#
    #expect(try render(texts + calls + others) == "false 200000 1 0 false")
  }

  /// A function that is not paid before it works would reach its end.
  @Test(arguments: [
    #"splitList "" .text"#, #"split "" .text"#, #"regexFindAll "" .text -1"#, #"regexSplit "a" .text -1"#,
    "fromJson .json", "fromYaml .json", "sortAlpha .same", "toYaml .deep", "semverCompare .text .text", "clean .text",
  ])
  func workIsPaidInAdvance(_ call: String) throws {
    var functions = FunctionTable.externalSecretsOperator()
    let name = String(call.prefix { $0 != " " })
    let function = try #require(functions[name])
    let hasEnded = Locked(false)
    functions.define(name, function.parameters) { call throws(TemplateError) in
      let result = try function.body(call)
      hasEnded.withLock { $0 = true }
      return result
    }
    if !["sortAlpha", "clean"].contains(name) { functions.charge(.copying, for: name) }
    let text = String(repeating: "a", count: 100_000)
    var deep = TemplateValue.string(String(repeating: "a\n", count: 20_000))
    for _ in 0..<60 { deep = .map(["a": deep]) }
    let data: StringMap<TemplateValue> = [
      "text": .string(text), "json": .string("[" + String(repeating: "[],", count: 20_000) + "1]"), "deep": deep,
      "same": .list(Array(repeating: .string(text), count: 100)),
    ]
    var limits = TemplateLimits()
    limits.memoryBytes = 2 << 20
    #expect(throws: TemplateError.self) { try render("{{ \(call) }}", data, functions, limits: limits) }
    // These hide their errors.
    if !["fromJson", "fromYaml", "toYaml"].contains(name) { #expect(!hasEnded.withLock { $0 }) }
  }

  /// Keeps new functions honest: with long texts in all places, none may work much longer than it has paid for.
  @Test func allFunctionsPayForLongArguments() {
    let slowdown: Double = getenv("COFFER_SANITIZER") == nil ? 1 : 10
    let slow = ["genPrivateKey", "genCA", "genSelfSignedCert", "genSignedCert", "bcrypt", "htpasswd"]
    let texts = ["a", "/.1%[ -"].map { TemplateValue.string(String(repeating: $0, count: 30_000 / $0.count) + "b") }
    var limits = TemplateLimits()
    limits.steps = 2_000_000
    limits.memoryBytes = 4 << 20
    let others = FunctionTable.consulTemplate().filtered { !$0.hasPrefix("sprig_") }
    for functions in [FunctionTable.externalSecretsOperator(), others] {
      for name in functions.names where !name.hasPrefix("must") && !slow.contains(where: { name.contains($0) }) {
        let types = (functions[name]?.parameters ?? []) + (functions[name]?.rest.map { [$0] } ?? [])
        let arguments = types.map { type in
          switch type {
          case .int, .int64, .float: "3"
          case .bool: "true"
          case .map: ".map"
          case .list: ".list"
          default: ".text"
          }
        }
        for text in texts {
          guard case .string(let key) = text else { continue }
          let data: StringMap<TemplateValue> = [
            "text": text, "list": .list([text, text]), "map": .map(TemplateMap([.string(key): text])),
          ]
          let start = Self.processorSeconds()
          _ = try? render("{{ $_ := \(name) \(arguments.joined(separator: " ")) }}", data, functions, limits: limits)
          #expect(Self.processorSeconds() - start < 3 * slowdown, "\(name)")
        }
      }
    }
  }

  private static func processorSeconds() -> Double {
    var time = timespec()
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
    return Double(time.tv_sec) + Double(time.tv_nsec) / 1e9
  }

  @Test func processorTimeEndsWhatStepsMiss() {
    var limits = TemplateLimits()
    limits.time = .zero
    #expect(throws: TemplateError.self) { try render("{{ range 1000000 }}{{ end }}", limits: limits) }
  }

  @Test func roundsOfArchivesCount() {
    func element(_ tag: UInt8, _ parts: [UInt8]...) -> [UInt8] { [tag, UInt8(parts.joined().count)] + parts.joined() }
    let (many, salt) = (element(2, [0x7F, 0xFF, 0xFF, 0xFF]), element(4, [1, 2, 3, 4]))
    let data = element(6, [42, 134, 72, 134, 247, 13, 1, 7, 1])
    let sha1 = element(0x30, element(0x30, element(6, [43, 14, 3, 2, 26])), element(4, Array(repeating: 0, count: 20)))
    let tripleDES = element(0x30, element(6, [42, 134, 72, 134, 247, 13, 1, 12, 1, 3]), element(0x30, salt, many))
    let encrypted = element(0x30, element(2, [0]), element(0x30, data, tripleDES, element(0x80, [1, 2, 3, 4])))
    let safe = element(0x30, element(6, [42, 134, 72, 134, 247, 13, 1, 7, 6]), element(0xA0, encrypted))
    for (safes, checksum) in [([], element(0x30, sha1, salt, many)), (safe, [])] {
      let content = element(0x30, data, element(0xA0, element(4, element(0x30, safes))))
      let archive = TemplateValue.string(ByteString(element(0x30, element(2, [3]), content, checksum)))
      do throws(TemplateError) {
        _ = try render("{{ pkcs12key .a }}", ["a": archive])
        Issue.record("the archive was read")
      } catch { #expect(error.message.hasSuffix("takes too long")) }
    }
  }
}
