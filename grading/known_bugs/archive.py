# Part of Raftlab, under the MIT License (see LICENSE).
"""Packs a lab's reference and variants, so that instructors' bugs still fit in later releases (grading/known_bugs/releases/README.md)."""

import io
import tarfile

from grading.known_bugs.solutions import mutants_of, solution_of
from handout.files import write_whole
from handout.labs import Files, Lab, version_of

_TIME = 946684800  # 2000-01-01, so that the same files give the same archive


def archive(lab: Lab) -> None:
    """Keeps an existing archive of this version, because it is closer to what was released."""
    version = version_of(lab.root)
    for kind, files in (("reference", lab.reference()), ("variants", _variants_of(lab))):
        path = lab.root / f"grading/known_bugs/releases/{lab.folder}/{kind}-{version}.tar.xz"
        if path.exists():
            print(f"kept {path.relative_to(lab.root)}, which exists already")
            continue
        write_whole(path, _packed(files))
        print(f"wrote {path.relative_to(lab.root)}")


def _variants_of(lab: Lab) -> Files:
    """Returns the files of everything that `Builds on` can name, each in a folder with that name."""
    reference = lab.reference()
    variants = {path.stem: solution_of(path, lab, reference).files
                for path in mutants_of(lab) if path.parent.name == "variants"}
    variants["skeleton"] = lab.skeleton()
    return {f"{name}/{path}": text for name, files in variants.items() for path, text in files.items()}


def _packed(files: Files) -> bytes:
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w:xz") as tar:
        for path, text in sorted(files.items()):
            data = text.encode()
            member = tarfile.TarInfo(path)
            member.size, member.mtime = len(data), _TIME
            tar.addfile(member, io.BytesIO(data))
    return packed.getvalue()
