"""One node that is about to lose its disk."""

import pytest

from .service import Service


@pytest.fixture
def service(own_network, roost, port):
    with Service(roost, roost, port) as service:
        service.start(1)
        service.operate("init", "--expect", 1, "--slots", 8)
        service.wait_until_ready()
        yield service
