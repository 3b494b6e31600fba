"""The order in which the nodes are tried. The rules are in docs/protocol.md, "Choosing an address"."""

import logging
from collections.abc import Sequence

from yarl import URL

log = logging.getLogger("madang")


class Addresses:
    """`all` begins with the current address. None has a slash at the end."""

    def __init__(self, given: Sequence[str]) -> None:
        if not given or any(URL(url).scheme not in ("http", "https") for url in given):
            raise ValueError(f"give one or more addresses such as http://127.0.0.1:7300, not {given!r}")
        self._given = [_normal(url) for url in given]
        self._schemes = {"https", *(URL(url).scheme for url in given)}
        self._has_warned = False
        self.all = list(dict.fromkeys(self._given))

    @property
    def current(self) -> str:
        return self.all[0]

    def recommend(self, nodes: Sequence[str]) -> None:
        """Takes the nodes that the cluster recommends, in place of those that it recommended before."""
        self.all = list(dict.fromkeys([self.current, *self._usable(nodes), *self._given]))

    def redirect(self, nodes: Sequence[str]) -> None:
        """A node that stops names those to go to."""
        self.all = list(dict.fromkeys([*self._usable(nodes), *self.all]))

    def give_up(self, url: str) -> None:
        """Goes on to the next node, unless another request has done so already."""
        # Other threads read the list, so it is replaced in one step.
        current, *others = self.all
        if current == url:
            self.all = [*others, current]

    def _usable(self, nodes: Sequence[str]) -> list[str]:
        ignored = [node for node in nodes if not self._is_usable(node)]
        if ignored and not self._has_warned:
            self._has_warned = True
            schemes = " or ".join(sorted(self._schemes))
            log.warning("ignoring the nodes %s: set their http.advertise to an %s address", ignored, schemes)
        return [_normal(node) for node in nodes if node not in ignored]

    def _is_usable(self, node: str) -> bool:
        try:
            url = URL(node)
            return url.scheme in self._schemes and bool(url.host) and not {"?", "#"} & set(node)
        except ValueError:
            return False


def _normal(url: str) -> str:
    return str(URL(url)).rstrip("/")
