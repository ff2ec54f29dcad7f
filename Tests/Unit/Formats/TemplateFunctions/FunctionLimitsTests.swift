import GoTemplate
import Primitives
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
    for _ in 0..<3000 {
      var text = "{{ " + names[Int(random.below(UInt64(names.count)))]
      for _ in 0..<random.below(5) { text += " " + arguments[Int(random.below(UInt64(arguments.count)))] }
      _ = try? render(text + " | toString }}", ["text": .string("a\nb")], functions, limits: limits)
    }
  }
}
