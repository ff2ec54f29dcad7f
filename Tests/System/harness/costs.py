"""Adds its processor time to each test's result, and orders the tests so that the processors stay busy."""

import collections

import pytest

from gate import costs
from gate.processor_time import ProcessorClock

CLOCK = pytest.StashKey()


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config, items):
    if not hasattr(config, "workerinput"):
        return
    recorded = costs.read(costs.RECORDED)
    # A unit is what one process gets at once: a group, or an independent test.
    units, expected = collections.defaultdict(list), collections.defaultdict(costs.Cost)
    for item in items:
        group = item.get_closest_marker("xdist_group")
        unit = group.args if group else item.nodeid
        units[unit].append(item)
        row = recorded.get(costs.row_of(item.nodeid.partition("::")[0], item.name), costs.Cost(tests=1))
        expected[unit].add(row.processor / row.tests, row.wall / row.tests, 1)
    items[:] = [item for unit in costs.starting_order(expected) for item in units[unit]]


def pytest_collection_finish(session):
    session.stash[CLOCK] = ProcessorClock()


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_teardown(item):
    yield
    item.user_properties.append(("processor_seconds", f"{item.session.stash[CLOCK].lap():.3f}"))
