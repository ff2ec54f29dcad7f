"""The pages of a plugin's mount."""

from harness.webdriver import ELEMENT
from plugins import puppets


def test_enables_a_plugin_and_shows_how_to_use_it(site, person, servers):
    folder = puppets.Site(servers)
    server = folder.start()
    puppet = folder.puppet(server)
    # Without its prefix, this is the name of the KV engine.
    for version in ("1.0.0", "2.0.0"):
        puppet.root.request("POST", f"{puppets.CATALOG}/secret/ns_kv", puppet.entry | {"version": version})
    person.address = site.address_of(server)
    person.log_in(server.root, to="/ui/setup/engines?new")
    person.press("ns_kv")
    person.fill("Path", "team")
    person.confirm("Enable")
    for text in ("Plugin ns_kv v2.0.0", "coffer path-help team/PATH", "The plugin’s help", folder.checksum):
        person.await_text(text)
    assert not person.has("Open secrets") and not person.has("Get credentials")

    puppet.root.write("sys/mounts/team/tune", plugin_version="1.0.0")
    person.follow("/ui/secrets/")
    person.press("team/ns_kv")
    person.await_text("Version v1.0.0 is selected")
    person.press("Restart the plugin")
    person.await_gone("is selected")

    person.press("Open the API console")
    assert person.run("return arguments[0].value", {ELEMENT: person.element("Path")}) == "team/"
    person.fill("Path", "team/process")
    person.press("Send")
    person.await_text("Status 200")
