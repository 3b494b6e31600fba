"""Prints the licences of other people's code in madang and madang-loadtest. Each text is printed once."""

import html
import json
import re
import subprocess
import zipfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
PROGRAMS = ("madang-node", "madang-loadtest")
LICENCE_FILE = re.compile(r"(^|[/.])((un)?licen[cs]e|copying|copyright|notice)(?!.*\.(rs|py|sh|js|c|h|toml)$)", re.I)

Crate = dict[str, Any]


def output_of(*command: str) -> str:
    return subprocess.check_output(command, cwd=ROOT, encoding="utf-8").strip()


def crates() -> list[Crate]:
    """What the programs depend on. That includes what build scripts use, since one of them embeds Swagger UI."""
    host = output_of("rustc", "--print", "host-tuple")
    metadata = json.loads(output_of("cargo", "metadata", "--format-version=1", "--locked", "--filter-platform", host))
    dependencies = {node["id"]: node["deps"] for node in metadata["resolve"]["nodes"]}
    reached = [crate["id"] for crate in metadata["packages"] if crate["name"] in PROGRAMS]
    for crate_id in reached:
        for dependency in dependencies[crate_id]:
            if dependency["pkg"] not in reached and any(use["kind"] != "dev" for use in dependency["dep_kinds"]):
                reached.append(dependency["pkg"])
    return [crate for crate in metadata["packages"] if crate["id"] in reached and crate["source"]]


def licence_files(folder: Path) -> Iterator[tuple[str, bytes]]:
    """Includes those of what a crate bundles: C libraries in its folders, and Swagger UI in a zip file."""
    for path in sorted(folder.rglob("*")):
        name = str(path.relative_to(folder))
        if path.match("res/*.zip"):
            with zipfile.ZipFile(path) as archive:
                yield from ((inner, archive.read(inner)) for inner in archive.namelist() if LICENCE_FILE.search(inner))
        elif LICENCE_FILE.search(name) and path.is_file():
            yield name, path.read_bytes()


def texts(used: list[Crate]) -> Iterator[tuple[str, str]]:
    """Each text, after the place where it was found."""
    for crate in used:
        for name, content in licence_files(Path(crate["manifest_path"]).parent):
            yield f"{crate['name']} {crate['version']}: {name}", content.decode(errors="replace")
    for script in sorted(ROOT.glob("node/web/js/*.js")):
        for comment in re.findall(r"/\*!(.*?)\*/", script.read_text("utf-8"), re.S):
            yield f"the chat page: {script.name}", comment
    rust = Path(output_of("rustc", "--print", "sysroot"), "share/doc/rust/COPYRIGHT-library.html")
    yield "Rust's standard library", html.unescape(re.sub(r"(\s*<[^>]*>)+", "\n", rust.read_text("utf-8")))


def main() -> None:
    used = crates()
    print("madang and madang-loadtest are built with these crates. The licence texts that they ship follow the list.")
    print("RocksDB is used under Apache-2.0, and the libraries Zstandard and LZ4 under their BSD licences.\n")
    for crate in used:
        print(f"{crate['name']} {crate['version']}: {crate['license'] or 'see below'}", *crate["authors"], sep="; ")
    by_words: dict[str, tuple[str, list[str]]] = {}
    for place, text in texts(used):
        by_words.setdefault(" ".join(text.split()), (text, []))[1].append(place)
    for text, places in by_words.values():
        print("", "=" * 80, *places, "-" * 80, text.strip("\n"), sep="\n")


if __name__ == "__main__":
    main()
