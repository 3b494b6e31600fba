"""From one page of a list to the next. The rules are in docs/operations.md, "Pages"."""

import inspect
from collections.abc import Callable, Mapping
from typing import Any


def turn_page(call: Callable[..., object], fields: dict[str, Any], page: Mapping[str, Any]) -> bool:
    """Changes `fields` into those of the request after `page`. Returns whether there is one."""
    if page.get("next"):
        fields["next" if "next" in inspect.signature(call).parameters else "after"] = page["next"]
        return True
    if not page.get("more"):
        return False
    is_forward = fields.get("after") is not None or fields.get("from_ms") is not None
    # With `skip_members` a page stands for more of the log than its events, and may have none.
    edge = page.get("through_seq" if is_forward else "from_seq")
    if edge is None and (events := page.get("events")):
        edge = events[-1 if is_forward else 0]["seq"]
    if edge is None:
        raise TypeError(f"the rest of {getattr(call, '__name__', 'this list')} cannot be read in pages")
    for name in ("around", "from_ms", "cached"):
        fields.pop(name, None)
    fields["after" if is_forward else "before"] = edge
    return True
