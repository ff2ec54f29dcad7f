"""The agent of billing keeps a file current on a virtual machine."""

import os
import signal
import subprocess
import tempfile
import time

CONFIGURATION = """
auto_auth {
  method "approle" {
    config = { role_id_file_path = "role-id", secret_id_file_path = "secret-id" }
  }
  sink "file" { config = { path = "token" } }
}
template_config { static_secret_render_interval = "1s" }
template {
  destination = "config.env"
  contents = "{{ with secret \\"kvv2/billing/config\\" }}KEY={{ .Data.data.key }}\\n{{ end }}"
}
template {
  destination = "database.env"
  contents = "{{ with secret \\"postgres/creds/billing\\" }}{{ .Data.username }}\\n{{ end }}"
}
"""


def tell(story, team):
    administrator = team.administrator
    folder = team.closing.enter_context(tempfile.TemporaryDirectory())

    def content(name):
        try:
            with open(os.path.join(folder, name)) as file:
                return file.read()
        except FileNotFoundError:
            return ""

    def put(name, text):
        with open(os.path.join(folder, name), "w") as file:
            file.write(text)

    def becomes(name, wanted, seconds=20):
        end = time.monotonic() + seconds
        while not wanted(content(name)):
            assert time.monotonic() < end, f"{name}: {content(name)!r}; the agent says: {content('log')[-2000:]}"
            time.sleep(0.05)

    with story.step("the administrator gives the machine an AppRole"):
        team.apply("machines.hcl")
        put("role-id", administrator.read("auth/approle/role/billing/role-id")["role_id"])
        put("secret-id", administrator.write("auth/approle/role/billing/secret-id")["secret_id"])
        put("agent.hcl", CONFIGURATION)

    with open(os.path.join(folder, "log"), "wb") as log:
        agent = subprocess.Popen(
            [team.binary, "agent", "-config=agent.hcl"], cwd=folder, stdout=log, stderr=log,
            env={"PATH": os.environ["PATH"], **team.environment})
    team.closing.callback(agent.kill)

    with story.step("the agent writes a file for billing, and a login for its database"):
        becomes("config.env", lambda text: text == "KEY=billing-key\n")
        becomes("database.env", bool)
        login = content("database.env")
    with story.step("the file follows a change, and the login stays"):
        administrator.write("kvv2/data/billing/config", data={"key": "second-key"})
        becomes("config.env", lambda text: text == "KEY=second-key\n")
        assert content("database.env") == login
        administrator.write("kvv2/data/billing/config", data={"key": "billing-key"})
        becomes("config.env", lambda text: text == "KEY=billing-key\n")
    with story.step("the agent ends when it is told to"):
        agent.send_signal(signal.SIGTERM)
        assert agent.wait(10) == 0
