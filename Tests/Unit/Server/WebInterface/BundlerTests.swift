import Primitives
import Testing

@testable import WebInterface

struct BundlerTests {
  private func bundled(_ files: StringMap<String>) throws -> StringMap<String> {
    try Bundler.bundle(files.mapValues { Array($0.utf8) }).mapValues {
      String(decoding: $0, as: UTF8.self).split(separator: "\n").joined(separator: " ")
    }
  }

  @Test func everyImportLeadsToTheBundle() throws {
    let files = try bundled([
      "app.js": "import * as all from './lib/a.js';",
      "lib/a.js": "export const a = import('./b.js');",
      "lib/b.js": "import {\na as b\n} from './a.js';\nimport('./a.js');",
    ])
    let app = """
      export const $lib$a = (function () { const a = import('./lib/b.js'); return { a }; })(); \
      export const $app = (function () { const all = $lib$a; return {  }; })();
      """
    let outside = """
      import { $lib$a } from '../app.js'; const { a: b } = $lib$a; import('../app.js').then((bundle) => bundle.$lib$a);
      """
    #expect(files["app.js"] == app)
    #expect(files["lib/a.js"] == "import { $lib$a } from '../app.js'; export const { a } = $lib$a;")
    #expect(files["lib/b.js"] == outside)
  }

  @Test func refusesWhatItCannotJoin() {
    for source in [
      "export let a;", "export default 1;", "export { a };", "export const { a } = b;", "import a from './a.js';",
      "import 'a';", "import '../a.js';", "import \"./a.js\";",
    ] {
      #expect(throws: BundleError.unsupported("app.js")) { try bundled(["app.js": source]) }
    }
    #expect(throws: BundleError.missing("a.js")) { try bundled(["app.js": "import './a.js';"]) }
    #expect(throws: BundleError.cycle("app.js")) {
      try bundled(["app.js": "import './a.js';", "a.js": "import './app.js';"])
    }
  }
}
