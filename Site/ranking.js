// Some pages mention nearly every word. The search should prefer a page that explains it to a user.
"use strict";

(function () {
  const WEIGHTS = [
    [/^docs\/reference\/(subjects|commands|resources)\b/, 0.75],
    [/^docs\/reference\/differences-from-vault/, 0.4],
  ];
  // What people type, and the manual's words for it.
  const SYNONYMS = new Map([
    ["interface", "ui"],
    ["validate", "check inspect"],
    ["verify", "check"],
    ["reload", "load"],
    ["subpath", "prefix"],
    ["2fa", "mfa"],
    ["k8s", "kubernetes"],
  ]);
  const search = elasticlunr.Index.prototype.search;

  function weighted(result, share) {
    const [, weight] = WEIGHTS.find(([pages]) => pages.test(window.search.doc_urls[result.ref])) ?? [null, 1];
    return { ...result, score: result.score * weight * share ** 3 };
  }

  elasticlunr.Index.prototype.search = function (query, options) {
    const words = elasticlunr.tokenizer(query).map((word) => `${word} ${SYNONYMS.get(word) ?? ""}`);
    // Otherwise one common word in a heading outweighs a section that has all words.
    const sectionsByWord = words
      .map((word) => new Set(search.call(this, word, options).map((result) => result.ref)))
      .filter((sections) => sections.size > 0);
    const share = (result) => sectionsByWord.filter((each) => each.has(result.ref)).length / sectionsByWord.length;
    return search
      .call(this, words.join(" "), options)
      .map((result) => weighted(result, share(result)))
      .sort((a, b) => b.score - a.score);
  };
})();
