# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab package`: installs Raftlab into a folder, or packs it. CMakeLists.txt has the components."""

import os
import re
import shlex
import shutil
import subprocess
import tempfile
from pathlib import Path

from handout.files import read_text
from handout.labs import version_of
from handout.usage_error import Fault, UsageError, say
from tools.install.portable.archive import pack_archive
from tools.launcher.call import Call
from tools.launcher.packages import enter_conda, provide_packages
from tools.launcher.stale_builds import configured
from tools.launcher.workspace import RELEASE

# The students' build needs the headers of these libraries, and their tool needs these programs.
_FOR_STUDENTS = re.compile(r"g\+\+|cmake|ninja|python3|binutils|bubblewrap|lib(boost|absl|gtest|gmock)|nlohmann|zlib")
_FOR_THE_BOOK = ["python3-markdown-it", "python3-pygments"]  # `raftlab read` imports them
_FOR_COURSES = ["ca-certificates", "tzdata"]  # for the https address of a course, and for its dates
_FOR_THE_SITE = ["mkdocs", "mkdocs-material"]


def make_packages(call: Call) -> None:
    if "--portable" in call.line.values:
        _make_portable(call)
        return
    has_staff = "--without-staff" not in call.line.values
    prefix = _prefix_of(call.line.value("--prefix")) if "--prefix" in call.line.values else None
    if prefix is None and not shutil.which("dpkg-query"):
        raise UsageError("this system has no Debian packages. "
                         "Install into a folder instead: ./lab package --prefix ~/.local")
    has_unpacked_boost = (call.workspace.root / "build/boost").exists()
    if has_unpacked_boost and prefix is None:
        raise UsageError("a Debian package needs Boost 1.81 installed, which conflicts with this machine's Boost. "
                         "Build it in a container, or use --portable or --prefix.")
    build = call.workspace.provide(["raftlab_package" if has_staff else "raftlab_student_package"]).build
    components = ["raftlab", "student", *(["staff"] if has_staff else [])]
    if prefix is None:
        _pack(call.workspace.root, build, components)
    else:
        _install(build, components, prefix)
        print(f"Installed {prefix}/bin/raftlab.")
        if has_unpacked_boost:
            print(f"That command compiles with the Boost in {call.workspace.root}/build/boost, so keep that folder.")
        if f"{prefix}/bin" not in os.environ.get("PATH", "").split(os.pathsep):
            print(f"Add its folder to your PATH: export PATH={shlex.quote(f'{prefix}/bin')}:$PATH")


def _make_portable(call: Call) -> None:
    if "--prefix" in call.line.values:
        raise UsageError("--portable builds an archive and --prefix installs here; give only one of them.")
    root = call.workspace.root
    if (root / "build/.conda").exists() or os.environ.get("LAB_CONDA") == "1":
        preset = RELEASE
        provide_packages(call.workspace, call.line.row)
    else:
        preset = "portable"
        enter_conda(root)
    compiler, build = os.environ["CXX"], root / "build" / preset
    if configured(build).get("CMAKE_CXX_COMPILER", compiler) != compiler:  # environment.yml has changed
        shutil.rmtree(build)
    call.workspace._replace(chosen_preset=preset).provide(["raftlab_student_package"])
    with tempfile.TemporaryDirectory(dir=build / "package") as prefix:
        _install(build, ["raftlab", "student"], Path(prefix))
        archive = pack_archive(Path(prefix), Path(compiler).parents[1], root / "build/packages")
    print(f"{archive.stat().st_size / 2**20:.0f}M\t{archive}")
    say("a course's website offers it if it lies next to course.toml, or if you now build the staff's package.")


def _prefix_of(typed: str) -> Path:
    if not typed or typed.startswith("-"):
        raise UsageError("--prefix needs a folder, as in --prefix ~/.local.")
    prefix = Path(os.path.expanduser(typed)).resolve()
    existing = next(folder for folder in (prefix, *prefix.parents) if os.path.exists(folder))
    if not existing.is_dir() or not os.access(existing, os.W_OK):
        raise UsageError(f"cannot write to {prefix}; choose a writable folder.")
    return prefix


def _install(build: Path, components: list[str], prefix: Path) -> None:
    for component in components:
        _run(["cmake", "--install", str(build), "--prefix", str(prefix), "--component", component], build,
             "the installation failed.")


def _pack(root: Path, build: Path, components: list[str]) -> None:
    packages = os.environ["LAB_PACKAGES"].split()  # the list in the file `lab`
    for_students = _dependencies([*filter(_FOR_STUDENTS.match, packages), *_FOR_THE_BOOK, *_FOR_COURSES])
    for_staff = _dependencies([*packages, *_FOR_THE_SITE])
    settings = {"COMPONENTS_ALL": ";".join(components), "DEBIAN_STUDENTS_PACKAGE_DEPENDS": for_students,
                "DEBIAN_STAFF_PACKAGE_DEPENDS": f"raftlab (= {version_of(root)}),{for_staff}"}
    if email := os.environ.get("DEBEMAIL"):
        settings["DEBIAN_PACKAGE_MAINTAINER"] = f"{os.environ.get('DEBFULLNAME') or 'Raftlab maintainers'} <{email}>"
    made, out = build / "package/made", root / "build/packages"
    shutil.rmtree(made, ignore_errors=True)
    os.umask(0o022)
    say("packing")
    options = [word for name, value in settings.items() for word in ("-D", f"CPACK_{name}={value}")]
    _run(["cpack", "--config", str(build / "CPackConfig.cmake"), *options], build,
         f"CPack failed; its output is in {build}/package/log.txt.")
    out.mkdir(exist_ok=True)
    for old in [*out.glob("raftlab_*.deb"), *out.glob("raftlab-staff_*.deb")]:
        old.unlink()
    for package in sorted(made.glob("*.deb")):
        print(f"{package.stat().st_size / 2**20:.0f}M\t{shutil.move(package, out)}")
    shutil.rmtree(made)


def _dependencies(packages: list[str]) -> str:
    """Turns words such as cmake>=3.25 into the field Depends of a Debian package."""
    # The compiled code fits only the installed Boost, whose packages have their version in their name.
    boost = re.findall(r'#define BOOST_LIB_VERSION "(\d+)_(\d+)', read_text(Path("/usr/include/boost/version.hpp")))[0]
    exact = {"libboost-fiber-dev": f"libboost-fiber{'.'.join(boost)}-dev", "g++": "g++", "python3": "python3>=3.11"}
    words = [exact.get(word.partition(">=")[0], word) for word in packages if word != "build-essential"]
    return ",".join(re.sub(r">=(.*)", r" (>= \1)", word) for word in words)


def _run(command: list[str], build: Path, failure: str) -> None:
    with open(build / "package/log.txt", "wb") as log:
        if subprocess.run(command, stdout=log, check=False).returncode != 0:
            raise Fault(failure)
