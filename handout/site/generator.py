# Part of Raftlab, under the MIT License (see LICENSE).
"""Turns the pages of a site into HTML. The book's renderer writes their text (handout/chapter.py).

MkDocs, with the theme Material, adds the menus and the search. Its own Markdown differs from that of the book and of
GitHub, so it gets only an outline of each page, and the text then takes the place that theme/main.html leaves.
"""

import html
import json
import re
import shutil
import subprocess
from pathlib import Path

from handout.boxes import STYLE
from handout.chapter import Chapter, chapter_of
from handout.chapter_links import html_path, with_live_links
from handout.files import read_text, write_files
from handout.site.pages import Menu, Site
from handout.usage_error import UsageError

_THEME = Path(__file__).with_name("theme")
_BOXES = f"assets/{STYLE.name}"
_PLACE_OF_TEXT = "<!-- the text of the page -->"
_HEADING = re.compile(r'<h([1-6]) id="([^"]*)">(.*?)</h\1>', re.DOTALL)


def generate(site: Site, work: Path) -> Path:
    """Returns a folder in `work` with the finished site."""
    if not shutil.which("mkdocs"):
        raise UsageError("the site needs MkDocs and its theme: install the packages mkdocs and mkdocs-material.")
    chapters = {path: chapter_of(text) for path, text in site.files.items() if path.endswith(".md")}
    outlines = {path: _outline_of(chapter) for path, chapter in chapters.items()}
    write_files(work / "pages", site.files | outlines | {_BOXES: read_text(STYLE)})
    # JSON is YAML, and its strings need no further care.
    write_files(work, {"mkdocs.yml": json.dumps(_settings_of(site), ensure_ascii=False)})
    done = subprocess.run(["mkdocs", "build", "--quiet"], cwd=work, capture_output=True, text=True, errors="replace", check=False)
    if done.returncode != 0:
        raise UsageError(f"MkDocs failed:\n{done.stderr.strip()}")
    made = work / "site"
    for page in chapters:
        text = _for_theme(with_live_links(page, chapters, site.files.get))
        write_files(made, {html_path(page): read_text(made / html_path(page)).replace(_PLACE_OF_TEXT, text, 1)})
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
        "markdown_extensions": ["attr_list"],
        "extra_css": ["assets/site.css", _BOXES],
    }


def _navigation_of(menu: Menu) -> list[object]:
    return [{html.escape(title): entry if isinstance(entry, str) else _navigation_of(entry)} for title, entry in menu]


def _outline_of(chapter: Chapter) -> str:
    """Returns Markdown with the title and the sections for the page's menu, and their plain text for the search."""
    outline, begin = "", 0
    for heading in (found for found in _HEADING.finditer(chapter.body) if found[1] in "12"):
        title = re.sub(r"[\\`*_{}\[\]#]", lambda sign: f"&#{ord(sign[0])};",
                       html.escape(_text_of(heading[3]), quote=False))
        outline += _for_search(chapter.body[begin:heading.start()])
        outline += f"{'#' * int(heading[1])} {title} {{#{heading[2]}}}\n\n"
        begin = heading.end()
    return outline + _for_search(chapter.body[begin:])


def _for_search(body: str) -> str:
    """The search splits words only at spaces and hyphens, so it also gets the parts of names such as sim::SleepFor."""
    text = _text_of(body)
    parts = [part for word in text.split() if re.search(r"\w[^\w'-]+\w", word) for part in re.findall(r"\w\w+", word)]
    return f"<p>{html.escape(' '.join([text, *dict.fromkeys(parts)]))}</p>\n\n"


def _text_of(body: str) -> str:
    within_word = r"</?(?:a|b|code|em|i|kbd|span|strong|sub|sup)\b[^>]*>"
    return " ".join(html.unescape(re.sub("<[^>]*>", " ", re.sub(within_word, "", body))).split())


def _for_theme(body: str) -> str:
    """The theme colours code, and shows the link to a heading, by these classes."""
    linked = r'<h\1 id="\2">\3<a class="headerlink" href="#\2" title="Permanent link">&para;</a></h\1>'
    return _HEADING.sub(linked, body).replace("<pre><code", '<pre class="highlight"><code')


def _add_search_from_disk(made: Path) -> None:
    """A page from a disk may load scripts, but no JSON and no worker. theme/assets/site.js reads this script."""
    worker = next(made.glob("assets/javascripts/workers/search*.js"))
    index = read_text(made / "search/search_index.json")
    write_files(made, {"search/search_index.js": f"var __index = {index};\n",
                       "search/worker.js": f"var searchWorker = {json.dumps(read_text(worker))};\n"})
