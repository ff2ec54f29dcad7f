"""A forge that issues tokens to jobs, and a runner for the shell part of a workflow."""

import json
import os
import re
import shutil
import subprocess
import urllib.parse

from harness.http_mock import MockHandler, MockServer
from harness.issuer import Issuer
from harness.waiting import HANG_LIMIT

REQUEST_TOKEN = "request-token"


class Handler(MockHandler):
    def do_GET(self):
        query = urllib.parse.parse_qs(urllib.parse.urlsplit(self.path).query)
        is_allowed = self.headers["Authorization"] == "Bearer " + REQUEST_TOKEN
        text = json.dumps({"value": self.server.forge.token(query["audience"][0])} if is_allowed else {}).encode()
        self.reply(200 if is_allowed else 401, text)


class Forge:
    def __init__(self, folder):
        self.issuer = Issuer(folder)
        self.claims = {"repository": "acme/shop"}
        self.server = MockServer(Handler, forge=self)
        self.url = f"http://127.0.0.1:{self.server.server_address[1]}/token?api-version=2"

    def token(self, audience):
        return self.issuer.token(aud=audience, **self.claims)

    def close(self):
        self.server.server_close()
        self.issuer.close()


class Workflow:
    """Runs the script of a workflow as a runner does, with programs that record their arguments."""

    def __init__(self, text, forge, folder):
        self.forge, self.folder = forge, folder
        self.is_gitlab = "id_tokens" in text
        self.settings = {
            name: value.strip("'\"") for name, value in re.findall(r"^ +(COFFER_[A-Z_]+): (.+)$", text, re.M)
        }
        if authority := re.search(r"^ +COFFER_CA: \|\n(( +).*\n(\2.*\n)*)", text, re.M):
            self.settings["COFFER_CA"] = re.sub("^ +", "", authority.group(1), flags=re.M)
        begin = re.search(r"^( +)(run: \||- \|)\n", text, re.M)
        lines = text[begin.end() :].split("\n") if begin else []
        margin = len(lines[0]) - len(lines[0].lstrip()) if lines else 0
        self.script = "\n".join(line[margin:] for line in lines)
        self.names = re.findall(r"^ +(VALUE_\w+): \$\{\{ secrets\.(\w+) \}\}$", text, re.M)
        self.token = ""
        self.programs = os.path.join(folder, "recorders")
        os.makedirs(self.programs, exist_ok=True)
        for program in ("curl", "jq", "cat", "mktemp"):
            path = os.path.join(self.programs, program)
            with open(path, "w") as file:
                file.write(f'#!/bin/sh\nprintf "%s\\n" "$@" >> {folder}/arguments\nexec {shutil.which(program)} "$@"\n')
            os.chmod(path, 0o755)

    def arguments(self):
        with open(os.path.join(self.folder, "arguments")) as file:
            return file.read()

    def run(self, shell, values, audience):
        environment = {"PATH": self.programs + ":" + os.environ["PATH"], **self.settings}
        if self.is_gitlab:
            self.token = self.forge.token(audience)
            environment.update(values, COFFER_JWT=self.token, CI_PROJECT_DIR=os.path.join(self.folder, "project"))
            # One of the variables has the type "File".
            folder = environment["CI_PROJECT_DIR"] + ".tmp"
            os.makedirs(folder, exist_ok=True)
            if "LINES" in values:
                environment["LINES"] = os.path.join(folder, "LINES")
                with open(environment["LINES"], "w") as file:
                    file.write(values["LINES"])
        else:
            environment.update(
                ACTIONS_ID_TOKEN_REQUEST_URL=self.forge.url, ACTIONS_ID_TOKEN_REQUEST_TOKEN=REQUEST_TOKEN
            )
            environment.update({variable: values[name] for variable, name in self.names})
        script = os.path.join(self.folder, "script.sh")
        with open(script, "w") as file:
            file.write(self.script)
        return subprocess.run([*shell, script], env=environment, capture_output=True, text=True, timeout=HANG_LIMIT)
