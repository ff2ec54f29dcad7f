"""The site in Chromium, from files."""

import contextlib

import pytest

from harness.webdriver import Browser

FIRST_RESULTS = "return [...document.querySelectorAll('#mdbook-searchresults a')].slice(0, 3).map(link => link.href)"
SEARCHES = {
    "check-and-set": "secrets/kv",
    "failover": "operate/cluster",
    "auth method": "auth/auth-methods",
    "secrets engine": "secrets/secrets-engines",
    "Git hosting": "start/import-secrets",
    "policy wildcard": "concepts/policies",
    "permission denied": "operate/troubleshooting",
    "lost root token": "operate/seals-and-keys",
    "missing client token": "operate/troubleshooting",
    "raft join sealed": "operate/cluster",
    "TTL would result in notAfter beyond the expiration of the CA certificate": "secrets/pki",
    "oidc google groups": "auth/jwt-and-oidc",
    "unable to revoke postgres role": "secrets/databases",
    "rename folder": "secrets/kv",
    "secret_id_ttl 32 days": "auth/userpass-and-approle",
    "revoke all tokens of a user": "concepts/tokens-and-leases",
    "helm pods pending": "start/install-in-kubernetes",
    "name is not a listed principal": "secrets/ssh",
    "renew intermediate CA": "secrets/pki",
    "ldap restrict login to group": "auth/ldap-auth",
    "VaultStaticSecret no status no events": "workloads/diagnose-delivery",
    "SecretSyncedError": "workloads/diagnose-delivery",
    "injected token file permission denied": "workloads/injector",
    "service mesh": "workloads/injector",
    "reverse proxy base path": "operate/troubleshooting",
    "snapshot size growing": "operate/runbooks",
    "validate snapshot before restore": "operate/back-up-and-restore",
    "terraform provider": "start/terraform",
}


@pytest.fixture(scope="module")
def browser():
    with contextlib.closing(Browser()) as started:
        yield started


def test_usual_searches_find_their_page(site, browser):
    browser.open((site / "index.html").as_uri())
    browser.click("#mdbook-search-toggle")
    misses = []
    for words, page in SEARCHES.items():
        browser.run(
            "const field = document.querySelector('#mdbook-searchbar');"
            "field.value = arguments[0]; field.dispatchEvent(new KeyboardEvent('keyup'))",
            words,
        )
        browser.await_text(f"for '{words}'")
        results = browser.run(FIRST_RESULTS)
        if not any(f"/docs/{page}.html" in link for link in results):
            misses.append(f"{words}: {[link.partition('/docs/')[2] for link in results]}")
    assert not misses, "\n".join(misses)


def test_the_copy_button_leaves_out_prompts_and_output(site, browser):
    browser.open((site / "docs/start/one-machine.html").as_uri())
    browser.run("addEventListener('copy', event => window.copied = event.clipboardData.getData('text/plain'))")
    # With the theme's transition, the buttons would stay hidden until the browser draws its next frame.
    browser.run(
        "document.querySelectorAll('.buttons').forEach(each => each.style.cssText = arguments[0])",
        "visibility: visible; transition: none",
    )
    browser.click("#initialize-and-unseal + pre .clip-button")
    first_words = [line.split()[0] for line in browser.run("return window.copied").splitlines()]
    assert first_words == ["(umask", "export", "unseal_key()", "for", "coffer"]


def test_wide_tables_and_examples_do_not_widen_the_page_on_a_phone(site, browser):
    browser.show_as(360)
    for page in ("index", "docs/workloads/deliver-secrets", "docs/reference/differences-from-vault"):
        browser.open((site / f"{page}.html").as_uri())
        assert (
            browser.run("const text = document.querySelector('main'); return text.scrollWidth - text.clientWidth") == 0
        )


def test_a_phone_shows_all_columns_of_the_reference(site, browser):
    browser.show_as(360)
    browser.open((site / "docs/reference/subjects/kubernetes-auth-method.html").as_uri())
    edges = browser.run("return [...document.querySelectorAll('td')].map(cell => cell.getBoundingClientRect().right)")
    assert 0 < max(edges) <= 360
