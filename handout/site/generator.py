# Part of Raftlab, under the MIT License (see LICENSE).
"""Lets MkDocs, with the theme Material, turn the pages of a site into HTML."""

import html
import json
import re
import shutil
import subprocess
from pathlib import Path

from handout.boxes import FENCED_CODE, HINTS, STYLE, TASK, with_boxes
from handout.files import read_text, write_files
from handout.problem import Problem
from handout.site.pages import Menu, Site

_THEME = Path(__file__).with_name("theme")
_BOXES = f"assets/{STYLE.name}"


def generate(site: Site, work: Path) -> Path:
    """Returns a folder in `work` with the finished site."""
    if not shutil.which("mkdocs"):
        raise Problem("the site needs MkDocs and its theme: install the packages mkdocs and mkdocs-material.")
    pages = {path: _with_markdown_in_boxes(_with_deep_indents(with_boxes(text)))
             for path, text in site.files.items() if path.endswith(".md")}
    write_files(work / "pages", site.files | pages | {_BOXES: read_text(STYLE)})
    # JSON is YAML, and its strings need no further care.
    write_files(work, {"mkdocs.yml": json.dumps(_settings_of(site), ensure_ascii=False)})
    done = subprocess.run(["mkdocs", "build", "--quiet"], cwd=work, capture_output=True, text=True, errors="replace", check=False)
    if done.returncode != 0:
        raise Problem(f"MkDocs failed:\n{done.stderr.strip()}")
    made = work / "site"
    for installer in site.installers:
        shutil.copyfile(installer.path, made / "downloads" / installer.name)
    _add_search_from_disk(made)
    # A sitemap needs the site's address. The others are large, and no page loads them.
    for pattern in ("sitemap.xml*", "assets/**/*.map"):
        for path in list(made.glob(pattern)):
            path.unlink()
    shutil.rmtree(made / "assets/javascripts/lunr", ignore_errors=True)
    return made


def _settings_of(site: Site) -> dict[str, object]:
    palettes = [{"media": f"(prefers-color-scheme: {mode})", "scheme": scheme, "primary": "blue grey", "accent": "deep orange",
                 "toggle": {"icon": f"material/{icon}", "name": "Dark or light"}}
                for mode, scheme, icon in [("light", "default", "weather-night"), ("dark", "slate", "weather-sunny")]]
    return {
        "site_name": html.escape(site.name),
        "docs_dir": "pages",
        "use_directory_urls": False,  # a disk has no default page for a folder
        "nav": _navigation_of(site.menu),
        "theme": {"name": "material", "custom_dir": str(_THEME), "font": False, "palette": palettes},
        "markdown_extensions": ["sane_lists", "pymdownx.superfences", {"pymdownx.highlight": {"guess_lang": False}},
                                {"toc": {"permalink": True, "toc_depth": 2}}, "md_in_html"],
        "extra_css": ["assets/site.css", _BOXES],
    }


def _navigation_of(menu: Menu) -> list[object]:
    return [{html.escape(title): entry if isinstance(entry, str) else _navigation_of(entry)} for title, entry in menu]


def _with_markdown_in_boxes(text: str) -> str:
    """GitHub renders the Markdown inside <details>. MkDocs does so only if the tag asks for it."""
    return re.sub(rf"(?m){FENCED_CODE}|^(?P<tag><details>|<details open>|{HINTS}|{TASK})",
                  lambda found: f'{found["tag"][:-1]} markdown="1">' if found["tag"] else found[0], text)


def _with_deep_indents(text: str) -> str:
    """GitHub indents the rest of a list item by two or three spaces. MkDocs needs four, and an empty line before a list."""
    lines: list[str] = []
    widths: list[int] = []  # of the open items
    is_code = False
    for line in text.split("\n"):
        depth = len(line) - len(line.lstrip(" "))
        item = None if is_code else re.match(r" *(?:[-*]|\d+\.) +", line)
        is_in_list = bool(widths)
        if line.strip() and not is_code:
            widths = [width for width in widths if width <= depth]
        if item and not is_in_list and lines and lines[-1].strip():
            if not re.match(r" *(?:[-*]|1\.) ", line):  # a sentence whose line begins with a number
                item = None
            else:
                lines.append("")
        elif item and is_in_list and _follows_block(lines):
            lines.append("")
        lines.append(" " * 4 * len(widths) + line[min(depth, widths[-1]):] if widths and line else line)
        if item:
            widths.append(item.end())
        is_code ^= line.lstrip().startswith("```")
    return "\n".join(lines)


def _follows_block(lines: list[str]) -> bool:
    """True if the last paragraph is a later one of its item. MkDocs would take the next item for a part of it."""
    paragraph = "\n".join(lines[-50:]).split("\n\n")[-1]
    return paragraph.startswith(" ") and not paragraph.endswith("\n")


def _add_search_from_disk(made: Path) -> None:
    """A page from a disk may load scripts, but no JSON and no worker. theme/assets/site.js reads this script."""
    worker = next(made.glob("assets/javascripts/workers/search*.js"))
    index = read_text(made / "search/search_index.json")
    write_files(made, {"search/search_index.js": f"var __index = {index};\n",
                       "search/worker.js": f"var searchWorker = {json.dumps(read_text(worker))};\n"})
