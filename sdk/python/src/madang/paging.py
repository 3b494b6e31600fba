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
    if not (events := page.get("events")):
        raise TypeError(f"the rest of {getattr(call, '__name__', 'this list')} cannot be read in pages")
    is_forward = fields.get("after") is not None or fields.get("from_ms") is not None
    for name in ("around", "from_ms", "cached"):
        fields.pop(name, None)
    fields.update({"after": events[-1]["seq"]} if is_forward else {"before": events[0]["seq"]})
    return True
