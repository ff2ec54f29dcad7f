"""The real operators sync their cases, hand them over to Coffer, and get them back.

With COFFER_RECORD=1, the objects that they leave replace the recordings in `kubernetes/handover/recorded`.
"""

import contextlib
import os
import sys

import pytest

from harness.api_server import APIServer
from harness.databases import PostgreSQL
from harness.fixtures import Servers
from harness.ports import free_port
from harness.waiting import eventually

from ..handover.eso_cases import ESO_0_14, ESO_2_9
from ..handover.journey import ESOJourney, Trip, VSOJourney
from ..handover.kubelet import Kubelet
from ..handover.objects import condition
from ..handover.recording import Recorder
from ..handover.site import Site
from ..handover.vso_cases import VSO_1_4
from .programs import Process, conversion_webhook, from_environment, install_definitions

pytestmark = [pytest.mark.long, pytest.mark.timeout(900)]


@pytest.fixture(scope="class")
def trip(request, private_network, binary):
    original, lines = request.cls.original, []
    program, definitions = from_environment(request.cls.variable)
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(contextlib.closing(APIServer()))
        database = PostgreSQL()
        stack.callback(database.remove)
        site = stack.enter_context(Site(binary, cluster, stack.enter_context(Servers(binary)).start(dev=True)))
        site.prepare_credentials(database)
        recorder = Recorder(site) if os.environ.get("COFFER_RECORD") else None
        if any("webhook" in definition["spec"].get("conversion", {}) for definition in definitions):
            stack.enter_context(conversion_webhook(cluster, program, definitions))
        install_definitions(site.objects, definitions)
        site.objects.create_namespace(original.family)
        for item in original.manifests(site.server.url):
            site.objects.create(item)
        flags = [f"{flag}=127.0.0.1:{free_port()}" for flag in request.cls.listeners]
        process = Process(cluster, original.family, program, flags)
        kubelet = stack.enter_context(Kubelet(site.objects, original.deployment, process))
        trip = Trip(site, original, kubelet, lines.append)
        eventually(lambda: all(map(condition, trip.resources())), "the original has seen all", within=120, every=1)
        trip.begin()
        if recorder:
            recorder.write(original, trip.all_objects())
        yield trip
    # Of the processes of pytest-xdist, only the standard error reaches the terminal.
    with request.config.pluginmanager.getplugin("capturemanager").global_and_fixture_disabled():
        print("", *lines, sep="\n", file=sys.stderr)


class TestVaultSecretsOperator(VSOJourney):
    original, variable = VSO_1_4, "COFFER_VSO"
    listeners = ("--metrics-bind-address", "--health-probe-bind-address")


class TestExternalSecretsOperator(ESOJourney):
    original, variable = ESO_2_9, "COFFER_ESO"
    listeners = ("--metrics-addr", "--live-addr")


class TestOldExternalSecretsOperator(ESOJourney):
    original, variable = ESO_0_14, "COFFER_OLD_ESO"
    listeners = ("--metrics-addr",)
