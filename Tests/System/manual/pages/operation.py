"""The settings of the pages on running a server."""

import base64
import os
import subprocess

from harness.bucket import Bucket
from harness.client import Client
from harness.kms import KMS
from harness.ports import free_port
from harness.waiting import HANG_LIMIT, eventually

from .settings import OFFLINE_AWS, Development, Installed, Setting


class Runbooks(Installed):
    any_status = ("coffer doctor", "coffer list ", "coffer emergency list", "coffer kv stale")

    def command(self, command):
        if command.endswith("| grep data:"):
            # The runbooks after that for damaged data need the server again.
            command += " && systemctl start coffer"
            command += " && for n in 1 2 3; do unseal_key $n | coffer operator unseal; done > /dev/null"
        return super().command(command)


class AutoUnseal(Installed):
    """The installed server beside a stand-in for AWS KMS."""

    def prepare(self):
        super().prepare()
        kms = KMS()
        self.callback(kms.close)
        self.environment.update(OFFLINE_AWS, AWS_KMS_ENDPOINT=f"http://127.0.0.1:{kms.port}")
        # The stand-in knows one alias.
        self.replaced.append(("alias/coffer", "alias/vault"))


class Snapshots(Installed):
    """The installed server beside a stand-in for S3."""

    def prepare(self):
        super().prepare()
        self.service = Bucket()
        self.callback(self.service.close)
        self.environment.update(OFFLINE_AWS, AWS_ENDPOINT_URL_S3=self.service.address)


class Events(Development):
    """The page gives a subscriber two seconds to connect. On a busy machine, the next write may have to wait longer."""

    def command(self, command):
        if command.startswith("coffer kv put "):
            eventually(self.subscribers, "the subscriber is connected")
        return super().command(command)

    def subscribers(self):
        gauges = Client(self.program, "root").request("GET", "sys/metrics")["Gauges"]
        return sum(gauge["Value"] for gauge in gauges if gauge["Name"] == "vault.events.streams")


class ThreeNodes(Setting):
    """Three nodes that are not initialised, and unseal themselves. `ssh` is a program here, which runs commands with
    the folders of the node; `systemctl` starts and stops its server."""

    SSH = r"""#!/bin/bash
node=${1%%.*}; shift
home=FOLDER/$node
shared=FOLDER/var
command="$*"
case $command in
"systemctl start coffer")
  FOLDER/usr/local/bin/coffer server -config="$home/server.hcl" >> FOLDER/server.log 2>&1 < /dev/null &
  echo $! > "$home/pid"
  address=$(sed -n 's/^ *api_addr = "\(.*\)"/\1/p' "$home/server.hcl")
  until curl -s -o /dev/null "$address/v1/sys/health"; do sleep 0.05; done ;;
"systemctl stop coffer")
  pid=$(cat "$home/pid")
  kill "$pid" 2> /dev/null
  while kill -0 "$pid" 2> /dev/null; do sleep 0.05; done ;;
*)
  set -o pipefail
  bash -c "${command//"$shared"/"$home/var"}" 2>&1 | sed "s#$home/var#$shared#g" ;;
esac
"""

    def prepare(self):
        super().prepare()
        self.put("usr/local/bin/ssh", self.SSH.replace("FOLDER", self.folder), 0o755)
        self.watch("server.log")
        self.put("seal-key", base64.b64encode(os.urandom(32)).decode())
        ports = {number: (free_port(), free_port()) for number in (1, 2, 3)}
        self.replaced = [
            (f"node{number}.example.com:{8200 + place}", f"127.0.0.1:{pair[place]}")
            for number, pair in ports.items()
            for place in (0, 1)
        ] + [("https://127", "http://127")]
        joins = "".join(f'retry_join {{ leader_api_addr = "http://127.0.0.1:{api}" }}\n' for api, _ in ports.values())
        self.nodes = [f"node{number}" for number in ports]
        for node, (api, peers) in zip(self.nodes, ports.values(), strict=True):
            os.makedirs(self.path(f"{node}/var/lib/coffer"))
            self.put(
                f"{node}/server.hcl",
                f"""
                storage "raft" {{
                  path = "{self.path(f"{node}/var/lib/coffer")}"
                  node_id = "{node}"
                  {joins}
                }}
                listener "tcp" {{
                  address = "127.0.0.1:{api}"
                  cluster_address = "127.0.0.1:{peers}"
                  tls_disable = true
                }}
                seal "static" {{
                  current_key_id = "a"
                  current_key = "file://{self.path("seal-key")}"
                }}
                api_addr = "http://127.0.0.1:{api}"
                cluster_addr = "https://127.0.0.1:{peers}"
                disable_mlock = true""",
            )
            self.callback(self.ssh, node, "stop")
            self.ssh(node, "start")

    def ssh(self, node, action):
        subprocess.run(
            [self.path("usr/local/bin/ssh"), node, "systemctl", action, "coffer"],
            env=self.environment,
            timeout=HANG_LIMIT,
        )

    def log(self):
        with open(self.path("server.log")) as file:
            return "".join(file.readlines()[-9:])


SETTINGS = {
    "back-up-and-restore": Snapshots,
    "cluster": ThreeNodes,
    "events": Events,
    "monitor": Installed,
    "runbooks": Runbooks,
    "seals-and-keys": AutoUnseal,
    "upgrade": Runbooks,
}
