# Part of Raftlab, under the MIT License (see LICENSE).
"""The folder of --out. A list in it names the files of the site, and no other file is ever replaced or deleted."""

import contextlib
import os
from pathlib import Path

from handout.files import bytes_of, read_text, write_whole
from handout.problem import Problem

LIST = ".raftlab-site"
_FORMAT = "raftlab-site-1"  # the first line of the list


def check_folder(out: Path) -> set[str]:
    """Returns the files of the earlier site. A folder with only hidden files, such as .git, counts as empty."""
    nearest = next(folder for folder in (out, *out.absolute().parents) if os.path.lexists(folder))
    if not nearest.is_dir() or not os.access(nearest, os.W_OK):
        raise Problem(f"--out {out}: {nearest} is not a folder that you can write to.")
    if not (out / LIST).is_file():
        if any(out.glob("[!.]*")):
            raise Problem(f"--out {out}: the folder has files but was not created by ./lab site; name a new one.")
        return set()
    first, *paths = read_text(out / LIST).splitlines() or [""]
    if first != _FORMAT:
        raise Problem(f"--out {out}: its file {LIST} is damaged, or from a newer Raftlab; name a new folder.")
    return {path for path in paths if _is_inside(out, path)}


def replace_site(out: Path, made: Path) -> None:
    """Copies the site from `made`. After an interruption, the list still has every file of both sites."""
    old = check_folder(out)
    new = {str(path.relative_to(made)) for path in made.rglob("*") if path.is_file()}
    for path in sorted(new - old):
        if os.path.lexists(out / path) or not _is_inside(out, path):
            raise Problem(f"--out {out}: the site would overwrite your file {path}; move it, or name a new folder.")
    _write_list(out, old | new)
    for path in sorted(old - new):
        (out / path).unlink(missing_ok=True)
        for folder in Path(path).parents[:-1]:
            with contextlib.suppress(OSError):  # it has other files
                (out / folder).rmdir()
    for path in sorted(new):
        write_whole(out / path, (made / path).read_bytes())
    _write_list(out, new)


def _is_inside(out: Path, path: str) -> bool:
    """False if the path leads through a symbolic link, or out of the folder."""
    return bool(path) and not Path(path).is_absolute() and (out / path).resolve() == out.resolve() / path


def _write_list(out: Path, paths: set[str]) -> None:
    write_whole(out / LIST, bytes_of("".join(f"{line}\n" for line in [_FORMAT, *sorted(paths)])))
