import json
from pathlib import Path
from typing import Any

import pytest

from madang.addresses import Addresses

CASES = json.loads((Path(__file__).parents[2] / "address-cases.json").read_text())


@pytest.mark.parametrize("case", CASES, ids=[case["name"] for case in CASES])
def test_the_order_of_addresses(case: dict[str, Any]) -> None:
    addresses = Addresses(case["given"])
    for step in case["steps"]:
        if step["on"] == "fails":
            addresses.give_up(addresses.current)
        else:
            {"connect": addresses.recommend, "drain": addresses.redirect}[step["on"]](step["nodes"])
        assert addresses.all == step["order"]


def test_nodes_without_tls_are_logged_once(caplog: pytest.LogCaptureFixture) -> None:
    addresses = Addresses(["https://a"])
    for _ in range(2):
        addresses.recommend(["http://b"])
    assert caplog.messages == ["ignoring the nodes ['http://b']: set their http.advertise to an https address"]
